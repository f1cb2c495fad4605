#pragma once

#include <deque>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <vector>

#include "messages/compression/chain.hpp"
#include "messages/vocabulary/stage_messages.hpp"
#include "optimizers/split/stage_model.hpp"

namespace starling::actors {

/// Passes are numbered in their order: a round's training, and then its evaluation.
constexpr std::uint64_t pass_number(const auto& of) {
  return 2 * of.round.value + (of.evaluates ? 1 : 0);
}

/// More packets than these are never under way in one direction.
constexpr std::size_t packets_under_way_max(std::size_t parts) {
  return 2 * parts + 2;
}

struct pass_terms {
  std::size_t part = 0;
  std::size_t parts = 2;
  messages::round_number round{};
  bool evaluates = false;
  std::uint64_t attempt = 0;
  std::uint64_t seed = 0;        ///< Of the pipeline.
  std::size_t activations = 1;   ///< Numbers for each example.
  std::size_t examples_max = 1;  ///< In a micro-batch.
  std::size_t micro_batches = 1;
  float clip = 0;
  messages::compression_chain compression{};
  /// Only at stage 0: the rows of the next step; empty after the last.
  std::function<std::vector<std::uint32_t>()> next_batch{};
  std::uint64_t rows = 0;  ///< Only at stage 0: the weight of the pipeline's update.
  std::function<messages::tensor(messages::tensor)> forge{};  ///< A simulated liar's gradients.
  bool generates =
      false;  ///< Only at stage 0: after the rows, for as long as its model needs tokens.
};

struct pass_figures {
  double loss = std::numeric_limits<double>::quiet_NaN();
  double accuracy = std::numeric_limits<double>::quiet_NaN();
  std::uint64_t rows = 0;
};

/// One stage's side of one pass. Stage 0 leads, and the others follow their packets, backward ones
/// first. Packets may arrive in any order, and twice.
///
/// Paper: Narayanan et al., "Memory-efficient pipeline-parallel DNN training", ICML 2021 (1F1B).
class pipeline_pass {
 public:
  struct fault {
    enum kind : unsigned char { out_of_order, bad_values } what;
    bool of_next = false;  ///< The sender is the next stage, not the one before.
  };

  /// The caller begins and ends the pass of `model`, which must outlive this.
  pipeline_pass(pass_terms terms, optimizers::stage_model& model);

  /// Takes a packet of this pass and attempt.
  void take(const messages::stage_packet& arrived);
  /// Does one piece of work, if it can, and adds what to send.
  bool work(std::vector<messages::stage_packet>& out);

  [[nodiscard]] const std::optional<pass_figures>& result() const { return result_; }
  [[nodiscard]] const std::optional<fault>& failure() const { return fault_; }
  /// The first sequence number that has not arrived.
  [[nodiscard]] std::uint64_t lacks(bool backward) const;
  /// Those of finished steps.
  [[nodiscard]] std::uint64_t micro_batches() const { return micro_batches_; }
  [[nodiscard]] std::uint64_t examples() const { return examples_; }

 private:
  using packet = messages::stage_packet;
  struct stream {
    std::map<std::uint64_t, packet> waiting;
    std::uint64_t taken = 0;
    std::uint64_t sent = 0;

    [[nodiscard]] bool has_next() const { return waiting.contains(taken); }
    packet next() { return std::move(waiting.extract(taken++).mapped()); }
  };

  bool follow(std::vector<packet>& out);
  bool lead(std::vector<packet>& out);
  void begin_step(std::vector<packet>& out);
  void end_step(std::vector<packet>& out);
  void take_back(const packet& returned, std::vector<packet>& out);
  void pass_on(packet control, std::vector<packet>& out);

  [[nodiscard]] optimizers::micro_batch micro_batch_of(std::uint64_t number,
                                                       std::size_t examples) const;
  [[nodiscard]] optimizers::micro_batch own_micro_batch(std::uint64_t number) const;
  /// Empty after a fault.
  messages::tensor checked_values(const packet& from, const optimizers::micro_batch& expected);
  void send(packet what, std::vector<packet>& out);
  void send(packet::kind what, const optimizers::micro_batch& which, messages::tensor values,
            std::vector<packet>& out);

  pass_terms terms_;
  optimizers::stage_model* model_;
  stream forward_, backward_;
  std::uint64_t step_ = 0;
  std::uint64_t started_ = 0;                 ///< Micro-batches of this step.
  std::deque<optimizers::micro_batch> held_;  ///< Gone forward, and not yet back.
  std::optional<float> factor_;               ///< Of an optimizer step that is due.
  std::uint64_t micro_batches_ = 0;
  std::optional<pass_figures> result_;
  std::optional<fault> fault_;

  // Only at stage 0.
  std::vector<std::uint32_t> rows_;
  std::uint64_t count_ = 0;                 ///< Micro-batches of this step; 0: it has not begun.
  std::uint64_t scored_ = 0;                ///< Those whose loss is known.
  std::optional<packet::kind> awaited_;     ///< It is on its way round the ring.
  std::vector<messages::tensor> returned_;  ///< The gradients for the embedding.
  std::uint64_t numbered_ = 0;              ///< An evaluation has one step, so its numbers go on.
  optimizers::evaluation sums_;
  double weight_ = 0;  ///< Of `sums_`.
  std::uint64_t examples_ = 0;
};

}  // namespace starling::actors
