#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "actors/core/plan/prepared.hpp"
#include "messages/vocabulary/stage_messages.hpp"
#include "optimizers/split/placement.hpp"

namespace starling::actors {

/// What a host tells the others before the model is cut.
struct host_offer {
  optimizers::model_profile model{};
  std::uint64_t memory = 0;          ///< Bytes for its stages.
  std::vector<std::uint64_t> cut{};  ///< Of its swarm file or its checkpoint; else empty.
  // Only from a host with a stage 0.
  std::uint64_t vocabulary = 0;
  std::uint64_t held_out = 0;
  std::string tokenizer{};  ///< A fingerprint.

  static constexpr auto name = "host_offer";
  static constexpr auto fields(auto& self) {
    return std::tie(self.model, self.memory, self.cut, self.vocabulary, self.held_out,
                    self.tokenizer);
  }
};

struct made_stage {
  std::unique_ptr<optimizers::stage_model> model;
  std::size_t train = 0;  ///< Examples; only at stage 0, as `held_out`.
  std::size_t held_out = 0;
};

/// A model that can be cut, and the data of the stages 0 in this process. All throw invalid_swarm.
class split_model {
 public:
  virtual ~split_model() = default;
  /// Without the cut, and with a memory only if the stages need none here. Unless `timed`, the
  /// times are guessed from the sizes.
  virtual host_offer offer(bool timed) = 0;
  /// Takes what the hosts with the data have offered, and adds what it knows of the run.
  virtual void agree(const host_offer& /*common*/, prepared& /*out*/) {}
  virtual made_stage make_stage(messages::node_id node, const optimizers::model_part& part) = 0;
};

/// The files of the stages' checkpoints. Thread-safe. Failures throw std::runtime_error.
class stage_store {
 public:
  struct entry {
    std::size_t pipeline = 0;
    messages::stage_checkpoint of{};
    std::string name{};
  };
  using content = std::function<void(optimizers::state&)>;

  virtual ~stage_store() = default;
  /// The checkpoints that have an entry of this name.
  [[nodiscard]] virtual std::vector<messages::stage_checkpoint> list(
      std::size_t pipeline, const std::string& name) const = 0;
  virtual void write(const entry& which, const content& exchange) = 0;
  virtual void read(const entry& which, const content& exchange) const = 0;
  virtual void remove(const entry& which) = 0;
};

struct split_inputs {
  std::shared_ptr<split_model> model{};  ///< Null: the one that the options name.
  std::shared_ptr<stage_store> store{};  ///< Null: there are no checkpoints.
  std::filesystem::path start{};         ///< `--start-from`.
  std::function<void(const std::string&)> on_news{};

  std::optional<std::size_t> host{};  ///< None: all stages run in this process.
  std::filesystem::path data{};       ///< The host's own.
  /// Above that of any earlier process of this host, by more than a stage is ever restarted.
  std::uint64_t process_number = 1;
  /// Returns the offers of the hosts that have come, by their numbers.
  std::function<std::map<std::size_t, host_offer>(const host_offer&)> meet{};

  std::size_t threads = 1;  ///< For all native stages of this process together.
  std::string start_cut{};  ///< That of `start`, if this host has only its own parts of it.
};

}  // namespace starling::actors
