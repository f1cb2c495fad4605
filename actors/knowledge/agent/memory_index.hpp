#pragma once

#include "actors/knowledge/agent/agent_types.hpp"
#include "actors/knowledge/replica/replica.hpp"
#include "optimizers/vectors/text/text_embedder.hpp"
#include "optimizers/vectors/vector_store.hpp"

namespace starling::knowledge {

struct memory_embedders {
  std::shared_ptr<const optimizers::text_embedder>
      stored{};  ///< Makes the vectors that are signed.
  /// Makes those that are compared. It differs only for `hashing-2`, whose agents still sign the
  /// vectors of `hashing`, so that they share a swarm with earlier releases.
  std::shared_ptr<const optimizers::text_embedder> searched{};
  std::string text_prefix{};
  std::string query_prefix{};
};

/// Searches a replica's memories. Those from another embedder are embedded again.
class memory_index {
 public:
  /// The replica must outlive this.
  memory_index(const replica& logs, memory_embedders embedders, bool tiers);
  memory_index(const memory_index&) = delete;
  memory_index& operator=(const memory_index&) = delete;

  /// Returns a warning, if there is one.
  [[nodiscard]] status apply(const memory_change& change);
  /// Throws: agent_error.
  std::vector<recalled_memory> recall(std::span<const float> vector, std::size_t count,
                                      const recall_options& options);
  /// Checks the results of a text's search for vectors that users have supplied, which a hashed
  /// text cannot be compared with. Returns a warning for some; throws if there are no others.
  [[nodiscard]] status check_text_search(std::span<const recalled_memory> found) const;

 private:
  [[nodiscard]] messages::result<std::vector<float>, error> searched_vector(
      const memory_id& id) const;
  [[nodiscard]] bool is_supplied(const memory_id& id, const std::string& text) const;
  [[nodiscard]] optimizers::vector_store::options store_options(bool tiers) const;

  const replica& logs_;
  memory_embedders embedders_;
  optimizers::vector_store vectors_;
};

}  // namespace starling::knowledge
