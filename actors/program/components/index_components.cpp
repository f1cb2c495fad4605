#include <algorithm>
#include <cmath>
#include <map>
#include <stdexcept>

#include "actors/program/components/bundled_components.hpp"
#include "actors/program/roles/roles.hpp"
#include "actors/program/roles/saved_values.hpp"

namespace starling::programs {

namespace {

/// Compares the query with every vector, by their cosine. Equal scores are in the order of keys.
class exact_index final : public index_component {
 public:
  static constexpr const char* type_name = "exact_index";

  explicit exact_index(const component_context& context) : bytes_max_(context.memory_bytes_max) {}

  void add(std::int64_t key, std::span<const float> vector) override {
    if (static_cast<double>((vectors_.size() + 1) * (4 * vector.size() + 100)) > bytes_max_) {
      throw std::runtime_error("the index takes more memory than the policy allows");
    }
    vectors_.insert_or_assign(key, unit_vector(vector));
  }
  void remove(std::int64_t key) override { vectors_.erase(key); }
  std::vector<index_match> search(std::span<const float> query, std::size_t count) override {
    const auto direction = unit_vector(query);
    std::vector<index_match> matches;
    for (const auto& [key, vector] : vectors_) {
      matches.push_back({key, static_cast<float>(dot(direction, vector))});
    }
    std::stable_sort(matches.begin(), matches.end(),
                     [](const auto& a, const auto& b) { return a.score > b.score; });
    matches.resize(std::min(count, matches.size()));
    return matches;
  }
  [[nodiscard]] double operations(const component_call& request) const override {
    if (!request.is("Search")) return 0;
    return static_cast<double>(vectors_.size() * (2 * request.input(0).size() + 100));
  }
  bool exchange(optimizers::state& saved) override {
    exchange_value(saved, vectors_);
    return std::ranges::all_of(vectors_, [this](const auto& entry) {
      return entry.second.size() == vectors_.begin()->second.size();
    });
  }

 private:
  static double dot(std::span<const float> a, std::span<const float> b) {
    double total = 0;
    for (std::size_t i = 0; i < a.size(); ++i) total += double{a[i]} * double{b[i]};
    return total;
  }

  [[nodiscard]] std::vector<float> unit_vector(std::span<const float> vector) const {
    if (!vectors_.empty() && vectors_.begin()->second.size() != vector.size()) {
      throw std::runtime_error("the index holds vectors of another dimension");
    }
    const double length = std::sqrt(dot(vector, vector));
    if (!std::isfinite(length) || length == 0) {
      throw std::runtime_error("a vector must be finite and not zero");
    }
    std::vector<float> unit;
    for (const float number : vector) unit.push_back(static_cast<float>(number / length));
    return unit;
  }

  double bytes_max_;
  std::map<std::int64_t, std::vector<float>> vectors_;
};

}  // namespace

void add_index_components(std::vector<component_type>& all) {
  all.push_back(component_type_of<exact_index>());
  all.push_back(hnsw_index_type());
}

}  // namespace starling::programs
