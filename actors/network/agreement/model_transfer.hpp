#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// Serves the models that this host holds, and fetches those it lacks: by hash, one chunk at a
/// time, from one host after the other.
class model_transfer {
 public:
  using outbox = std::vector<std::pair<std::size_t, agreement_message>>;

  explicit model_transfer(std::shared_ptr<const plan> shared) : plan_(std::move(shared)) {}

  /// Returns its hash. All models must have the size of the first.
  std::string hold(const messages::tensor& model);
  /// Empty where it is not here.
  [[nodiscard]] messages::tensor find(const std::string& hash) const;

  /// Does nothing for a model that is here, or has a size that cannot be right.
  void fetch(const std::string& hash, std::uint64_t bytes, std::deque<std::size_t> sources,
             messages::time_point now);

  /// The same for the models of a host's nodes, which the sources may still be fetching themselves.
  std::string hold_bundle(const messages::tensor& bundle);
  [[nodiscard]] messages::tensor find_bundle(const std::string& hash) const;
  void fetch_bundle(const std::string& hash, std::uint64_t models, std::uint64_t model_bytes,
                    std::deque<std::size_t> sources, messages::time_point now);
  /// Some host is still fetching, so the sources that lack something get more time.
  void await_relays(messages::time_point now);
  [[nodiscard]] std::uint64_t chunks_taken() const { return chunks_taken_; }

  [[nodiscard]] bool busy() const { return !fetching_.empty(); }

  /// Takes a request or a chunk. Returns whether a host has got further with a model from here.
  bool receive(std::size_t host, const agreement_message& message, messages::time_point now);
  /// A download waits for a source whose connection is lost, and asks again on the next one.
  void note_connection(std::size_t host, bool connected, messages::time_point now);
  void wake(messages::time_point now);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;
  outbox take_messages() { return std::exchange(outbox_, {}); }

 private:
  struct download {
    std::uint64_t size = 0;
    std::deque<std::size_t> sources;   ///< The first is being asked.
    messages::time_point retry_until;  ///< A source that lacks the model may be fetching it.
    messages::time_point due{};
    bool is_bundle = false;
    bool answered = false;
    bool asked = false;
    std::vector<std::uint8_t> bytes{};
    /// The root is trusted to answer, and only it can see a large parcel on a link that has slowed.
    messages::time_point awaits_root_until{};
    unsigned empty_answers = 0;
  };

  [[nodiscard]] std::string hash_of(const messages::tensor& model) const;
  bool serve(std::size_t host, const agreement_message& request);
  void take_chunk(download& into, const agreement_message& chunk, messages::time_point now);

  std::shared_ptr<const plan> plan_;
  std::map<std::string, messages::tensor> held_;
  std::map<std::string, messages::tensor> bundles_;
  std::uint64_t chunks_taken_ = 0;
  std::map<std::string, download> fetching_;
  std::map<std::pair<std::size_t, std::string>, std::uint64_t> served_;  ///< The furthest byte.
  outbox outbox_;
};

}  // namespace starling::actors
