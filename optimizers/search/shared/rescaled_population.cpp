#include "optimizers/search/shared/rescaled_population.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "optimizers/best_points.hpp"
#include "optimizers/search/shared/unit_box.hpp"

namespace starling::optimizers {

namespace {

class objective_in_unit_box final : public objective {
 public:
  explicit objective_in_unit_box(std::shared_ptr<const objective> what)
      : box(variables_of(what->space()), what->space().policy), what_(std::move(what)) {}

  [[nodiscard]] std::string_view name() const override { return what_->name(); }
  [[nodiscard]] const search_space& space() const override { return box.space(); }
  [[nodiscard]] double evaluate(std::span<const double> point) const override {
    return what_->evaluate(to_points(point));
  }
  void evaluate_all(std::span<const double> points, std::span<double> values) const override {
    what_->evaluate_all(to_points(points), values);
  }
  [[nodiscard]] std::vector<double> to_points(std::span<const double> unit) const {
    const auto d = box.variables();
    std::vector<double> points(unit.size() / dimension() * d);
    for (std::size_t i = 0; i < unit.size() / dimension(); ++i)
      box.to_point(unit.subspan(i * dimension(), dimension()), std::span(points).subspan(i * d, d));
    return points;
  }

  unit_box box;

 private:
  std::shared_ptr<const objective> what_;
};

class rescaled final : public population {
 public:
  rescaled(const point_source::factory& make, population_task task)
      : what_(std::make_shared<const objective_in_unit_box>(task.what)) {
    if (!task.start.empty()) task.start = in_unit_box(task.start);
    task.what = what_;
    inner_ = make(std::move(task));
  }

  void advance() override {
    inner_->advance();
    const auto own = told();
    best_.evaluated(own.point.doubles(), own.value);
  }
  void hear(std::span<const messages::contribution> told) override {
    std::vector<candidate> heard;
    keep(told, heard);
    best_.heard(heard);
    std::vector<messages::contribution> mapped(told.begin(), told.end());
    for (auto& one : mapped) one.parameters = in_unit_box(one.parameters);
    inner_->hear(mapped);
  }
  [[nodiscard]] candidate best() const override { return best_.of_all(); }
  [[nodiscard]] candidate told() const override {
    auto own = inner_->told();
    if (own.point.empty()) return own;
    const auto point = what_->to_points(own.point.doubles());
    return {messages::tensor(std::span<const double>(point)), own.value};
  }
  std::size_t positions(std::span<double> points) const override {
    std::vector<double> unit(points.size() / what_->box.variables() * what_->dimension());
    const auto count = inner_->positions(unit);
    unit.resize(count * what_->dimension());
    std::ranges::copy(what_->to_points(unit), points.begin());
    return count;
  }
  [[nodiscard]] std::uint64_t evaluations() const override { return inner_->evaluations(); }
  void exchange(state& s) override {
    inner_->exchange(s);
    best_.exchange(s, what_->box.variables());
  }

 private:
  [[nodiscard]] messages::tensor in_unit_box(const messages::tensor& point) const {
    const auto unit = what_->box.to_unit(point.doubles());
    return messages::tensor(std::span<const double>(unit));
  }

  std::shared_ptr<const objective_in_unit_box> what_;
  std::unique_ptr<population> inner_;
  best_points best_;
};

}  // namespace

double width_ratio(const search_space& box) {
  double least = worst_value;
  double most = 0;
  for (std::size_t i = 0; i < box.dimension(); ++i) {
    if (box.high[i] > box.low[i]) least = std::min(least, box.high[i] - box.low[i]);
    most = std::max(most, box.high[i] - box.low[i]);
  }
  return most / least;
}

std::unique_ptr<population> rescaled_population(const point_source::factory& make,
                                                population_task task) {
  return std::make_unique<rescaled>(make, std::move(task));
}

}  // namespace starling::optimizers
