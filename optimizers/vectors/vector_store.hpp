#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "messages/types/result.hpp"

namespace starling::optimizers {

/// Names an entry, usually by the hash of its content. One key always has the same vector.
using vector_key = std::array<std::byte, 32>;
using vector_author = std::array<std::byte, 32>;

inline constexpr std::size_t vector_dimension_max = 16'384;

/// Returns why a store of this dimension rejects `vector`: its size, a non-finite value, or zero.
std::optional<std::string> check_vector(std::span<const float> vector, std::size_t dimension);

struct vector_query {
  std::size_t count = 10;
  /// Compares with every original, whatever the store's size and tiers.
  bool exact = false;
  /// Only entries of these authors; empty: of all.
  std::vector<vector_author> authors{};
  /// At most this many matches are attributed to one author; 0: no limit.
  std::size_t per_author_max = 0;
  /// Candidates that a search of the graph keeps (HNSW's ef). More find more, and take longer.
  std::size_t candidates = 64;
};

struct vector_match {
  vector_key key{};
  /// The smallest of the entry's authors that the query admits and that is below its limit.
  vector_author author{};
  float cosine = 0;
  /// Bits per number of the entry's tier when it was found: 32, 16, 8, 4 or 1.
  unsigned bits = 32;
  /// Whether `cosine` is that of the original. False only if the original could not be read.
  bool exact = true;
};

struct vector_store_stats {
  std::size_t entries = 0;
  std::size_t indexed = 0;             ///< Entries in the graph; a search scans the others.
  std::array<std::size_t, 5> tiers{};  ///< Entries at 32, 16, 8, 4 and 1 bits.
  std::size_t vector_bytes = 0;        ///< Originals and codes in memory.
};

/// Finds the vectors with the greatest cosine to a query; see docs/reference/vector-memory.md.
///
/// Up to `exact_max` entries a search scans them all. Beyond that it follows an HNSW graph over
/// quantised codes and re-ranks with the originals. The graph grows by a few entries in each call,
/// so that no call builds all of it. The same calls give the same results. Not thread-safe.
class vector_store {
 public:
  /// Fills `vector` with what was added under `key`; returns false if it cannot. It is called
  /// inside `add` and `search`, and must not call the store.
  using original_reader = std::function<bool(const vector_key& key, std::span<float> vector)>;

  struct options {
    std::size_t dimension = 384;  ///< From 1 to `vector_dimension_max`.
    std::size_t exact_max = 10'000;
    /// Turns the precision tiers on: rarely found entries keep only a short code in memory.
    original_reader originals{};
    /// Additions and searches after which an entry's heat has halved; at least 8.
    std::size_t half_life = 1'000;
    std::uint64_t seed = 0;  ///< Of the rotation and of the graph's levels.
  };

  /// Throws: std::invalid_argument if an option is out of range.
  explicit vector_store(options settings);
  vector_store(vector_store&&) noexcept;
  vector_store& operator=(vector_store&&) noexcept;
  ~vector_store();

  /// Returns whether the key is new. A known key gains the author and keeps its vector.
  ///
  /// Errors: those of `check_vector`; nothing is changed.
  messages::result<bool, std::string> add(const vector_key& key, const vector_author& author,
                                          std::span<const float> vector);
  /// Takes the author from the entry, and removes the entry with its last author.
  void remove(const vector_key& key, const vector_author& author);
  /// The same for all entries of the author.
  void remove_author(const vector_author& author);

  /// Returns the matches by descending cosine, equal ones by ascending key.
  ///
  /// Errors: those of `check_vector`; an `exact` query fails if an original cannot be read.
  messages::result<std::vector<vector_match>, std::string> search(std::span<const float> vector,
                                                                  const vector_query& query);

  /// Puts all entries into the graph now, if the store is large enough to have one.
  void complete_index();

  [[nodiscard]] bool contains(const vector_key& key) const;
  [[nodiscard]] std::size_t size() const;
  [[nodiscard]] std::size_t dimension() const;
  /// Cost: O(entries).
  [[nodiscard]] vector_store_stats stats() const;

 private:
  class state;
  std::unique_ptr<state> state_;
};

}  // namespace starling::optimizers
