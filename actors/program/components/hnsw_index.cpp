#include <map>
#include <optional>
#include <stdexcept>
#include <utility>

#include "actors/program/components/bundled_components.hpp"
#include "actors/program/roles/roles.hpp"
#include "actors/program/roles/saved_values.hpp"
#include "optimizers/vectors/vector_store.hpp"

namespace starling::programs {

namespace {

/// The vector store as an index: exact up to `exact_max` vectors, and HNSW beyond.
///
/// What the graph finds depends on the order of additions and removals. A snapshot therefore holds
/// those changes, and restoring repeats them.
class hnsw_index final : public index_component {
 public:
  static constexpr const char* type_name = "hnsw_index";
  static std::vector<component_setting> settings() {
    return {{"exact_max", component_setting::type::integer, "10000", true},
            {"candidates", component_setting::type::integer, "64", true}};
  }

  explicit hnsw_index(const component_context& context)
      : exact_max_(context.integer("exact_max")),
        candidates_(context.integer("candidates")),
        bytes_max_(context.memory_bytes_max) {}

  void add(std::int64_t key, std::span<const float> vector) override {
    const auto why = optimizers::check_vector(vector, store_ ? store_->dimension() : vector.size());
    if (why) throw std::runtime_error(*why);
    // A change holds its vector, the store's original and code, and its links in the graph.
    if (static_cast<double>((keys_.size() + 1) * (9 * vector.size() + 500)) > bytes_max_) {
      throw std::runtime_error("the index takes more memory than the policy allows");
    }
    apply(key, {vector.begin(), vector.end()});
    drop_old_changes();
  }

  void remove(std::int64_t key) override {
    if (!store_ || !store_->contains(store_key(key))) return;
    apply(key, {});
    drop_old_changes();
  }

  std::vector<index_match> search(std::span<const float> query, std::size_t count) override {
    if (!store_) return {};
    store_->complete_index();  // so that earlier searches do not matter
    const auto found = store_->search(query, {.count = count, .candidates = candidates_});
    if (!found) throw std::runtime_error(found.error());
    std::vector<index_match> matches;
    for (const auto& match : *found) {
      std::uint64_t key = 0;
      for (std::size_t i = 0; i < 8; ++i) key = key << 8U | static_cast<std::uint8_t>(match.key[i]);
      matches.push_back({static_cast<std::int64_t>(key), match.cosine});
    }
    return matches;
  }

  /// A search costs at most a scan. A change costs about 2,000 comparisons in the graph.
  [[nodiscard]] double operations(const component_call& request) const override {
    const auto comparison = 2 * static_cast<double>(store_ ? store_->dimension() : 0) + 100;
    if (request.is("Search")) return comparison * static_cast<double>(keys_.size());
    if (request.is("Remove"))
      return 2000 * comparison * static_cast<double>(request.input(0).size());
    return request.is("Add") ? 4000 * static_cast<double>(request.input(1).size()) : 0;
  }

  bool exchange(optimizers::state& saved) override {
    exchange_values(saved, keys_, vectors_);
    if (!saved.reading()) return true;
    auto keys = std::exchange(keys_, {});
    auto vectors = std::exchange(vectors_, {});
    store_.reset();
    if (keys.size() != vectors.size()) return false;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const std::size_t dimension = vectors.front().size();
      const bool is_removal = i > 0 && vectors[i].empty();
      if (dimension > optimizers::vector_dimension_max) return false;
      if (!is_removal && optimizers::check_vector(vectors[i], dimension)) return false;
      apply(keys[i], vectors[i]);
    }
    return true;
  }

 private:
  /// Big-endian, so that equal scores are in the order of keys.
  static optimizers::vector_key store_key(std::int64_t key) {
    optimizers::vector_key bytes{};
    for (std::size_t i = 0; i < 8; ++i) bytes[i] = static_cast<std::byte>(key >> (56 - 8 * i));
    return bytes;
  }

  /// An empty vector removes the key.
  void apply(std::int64_t key, std::vector<float> vector) {
    if (!store_) {
      store_ = optimizers::vector_store({.dimension = vector.size(), .exact_max = exact_max_});
    }
    store_->remove(store_key(key), {});
    if (!vector.empty()) store_->add(store_key(key), {}, vector).value();
    keys_.push_back(key);
    vectors_.push_back(std::move(vector));
  }

  /// Starts again from the current vectors once most changes are obsolete.
  void drop_old_changes() {
    if (!store_ || keys_.size() <= 2 * store_->size()) return;
    std::map<std::int64_t, std::vector<float>> current;
    for (std::size_t i = 0; i < keys_.size(); ++i) current[keys_[i]] = std::move(vectors_[i]);
    keys_.clear();
    vectors_.clear();
    store_.reset();
    for (auto& [key, vector] : current) {
      if (!vector.empty()) apply(key, std::move(vector));
    }
  }

  std::size_t exact_max_;
  std::size_t candidates_;
  double bytes_max_;
  std::vector<std::int64_t> keys_;  ///< With `vectors_`: the changes, in order.
  std::vector<std::vector<float>> vectors_;
  std::optional<optimizers::vector_store> store_;  ///< None while the index is empty.
};

}  // namespace

component_type hnsw_index_type() {
  return component_type_of<hnsw_index>();
}

}  // namespace starling::programs
