#include "optimizers/search/shared/point_source.hpp"

#include <algorithm>
#include <cstdint>
#include <stdexcept>
#include <utility>

#include "optimizers/search/swarm/particle_swarm/particle_swarm.hpp"

namespace starling::optimizers {

/// Answers a generation with the values so far, and notes the points that come after them.
class recording_objective final : public objective {
 public:
  struct needs_values {};

  explicit recording_objective(search_space box) : space_(std::move(box)) {}

  [[nodiscard]] std::string_view name() const override { return "shared search"; }
  [[nodiscard]] const search_space& space() const override { return space_; }
  [[nodiscard]] double evaluate(std::span<const double> point) const override {
    double value = 0;
    evaluate_all(point, {&value, 1});
    return value;
  }
  void evaluate_all(std::span<const double> asked, std::span<double> into) const override {
    if (into.empty()) return;
    if (!is_replaying)
      throw std::invalid_argument("the optimizer calls the objective outside of advance()");
    if (used == values.size()) {
      points.insert(points.end(), asked.begin(), asked.end());
      values.resize(used + into.size());
      throw needs_values{};
    }
    if (used + into.size() > values.size() ||
        !std::ranges::equal(asked, std::span(points).subspan(used * dimension(), asked.size()))) {
      throw std::invalid_argument(
          "the optimizer's exchange() does not restore all that decides its next points");
    }
    std::ranges::copy(std::span(values).subspan(used, into.size()), into.begin());
    used += into.size();
  }

  bool is_replaying = false;
  mutable std::vector<double> points, values;
  mutable std::size_t used = 0;

 private:
  search_space space_;
};

namespace {

class swarm_adapter final : public ask_and_tell {
 public:
  explicit swarm_adapter(particle_swarm& swarm) : swarm_(&swarm) {}

  point_batch ask() override { return swarm_->ask(); }
  bool tell() override { return swarm_->tell(); }
  [[nodiscard]] std::size_t particles_max() const override { return swarm_->particles_max(); }
  std::span<const double> ask_particle(std::size_t i, bool is_first) override {
    return swarm_->ask_particle(i, is_first);
  }
  bool tell_particle(std::size_t i, double value) override {
    return swarm_->tell_particle(i, value);
  }

 private:
  particle_swarm* swarm_;
};

}  // namespace

point_source::point_source(const factory& make, population_task task, const search_space& space,
                           bool is_asynchronous)
    : objective_(std::make_shared<recording_objective>(space)), is_asynchronous_(is_asynchronous) {
  task.what = objective_;
  task.is_shared = true;
  population_ = make(std::move(task));
  if (auto* swarm = dynamic_cast<particle_swarm*>(population_.get()))
    adapter_ = std::make_unique<swarm_adapter>(*swarm);
  asking_ = adapter_ ? adapter_.get() : dynamic_cast<ask_and_tell*>(population_.get());
  if (is_asynchronous && (asking_ == nullptr || asking_->particles_max() == 0)) {
    throw std::invalid_argument(
        "the optimizer only moves whole generations, so its rounds cannot be asynchronous");
  }
  if (asking_ != nullptr) return;
  state written;
  population_->exchange(written);
  saved_ = written.written();
}

bool point_source::replay_generation() {
  auto& recorded = *objective_;
  recorded.used = 0;
  recorded.is_replaying = true;
  try {
    population_->advance();
  } catch (const recording_objective::needs_values&) {
    batch_ = {std::span(recorded.points).subspan(recorded.used * recorded.dimension()),
              std::span(recorded.values).subspan(recorded.used)};
    state before(saved_);
    population_->exchange(before);
    return false;
  }
  if (recorded.values.empty())
    throw std::invalid_argument("a generation of the optimizer has evaluated no point");
  recorded.points.clear();
  recorded.values.clear();
  batch_ = {};
  state written;
  population_->exchange(written);
  saved_ = written.written();
  return true;
}

std::optional<point_source::asked> point_source::ask() {
  if (is_asynchronous_) {
    const auto most = asking_->particles_max();
    const bool is_first = next_ < most && (idle_.empty() || most != SIZE_MAX);
    if (!is_first && idle_.empty()) return std::nullopt;
    const auto particle = is_first ? next_++ : idle_.front();
    if (!is_first) idle_.pop_front();
    return asked{particle, asking_->ask_particle(particle, is_first)};
  }
  if (missing_ == 0) {
    if (asking_ != nullptr) {
      batch_ = asking_->ask();
    } else if (batch_.values.empty()) {
      replay_generation();
    }
    if (batch_.values.empty()) throw std::invalid_argument("the optimizer asks for no point");
    missing_ = batch_.values.size();
    next_ = 0;
  }
  if (next_ == batch_.values.size()) return std::nullopt;
  const auto d = objective_->dimension();
  const auto slot = next_++;
  return asked{slot, batch_.points.subspan(slot * d, d)};
}

bool point_source::tell(std::size_t slot, double value) {
  if (is_asynchronous_) {
    idle_.push_back(slot);
    return asking_->tell_particle(slot, value);
  }
  batch_.values[slot] = value;
  if (--missing_ > 0) return false;
  return asking_ != nullptr ? asking_->tell() : replay_generation();
}

}  // namespace starling::optimizers
