#include "optimizers/core/gradient/update_rule.hpp"

#include <algorithm>
#include <variant>

#include "optimizers/core/gradient/adam.hpp"
#include "optimizers/core/gradient/sgd.hpp"

namespace starling::optimizers {

namespace {

std::unique_ptr<update_rule> make_step_rule(const starling::strategy::sgd& o) {
  return std::make_unique<sgd>(sgd_options{.learning_rate = o.learning_rate,
                                           .momentum = o.momentum,
                                           .weight_decay = o.weight_decay,
                                           .schedule = o.work.schedule});
}
std::unique_ptr<update_rule> make_step_rule(const starling::strategy::fedprox& o) {
  return std::make_unique<sgd>(sgd_options{.learning_rate = o.learning_rate,
                                           .momentum = o.momentum,
                                           .weight_decay = o.weight_decay,
                                           .proximal = o.mu,
                                           .schedule = o.work.schedule});
}
std::unique_ptr<update_rule> make_step_rule(const starling::strategy::adam& o) {
  return std::make_unique<adam>(o);
}

std::unique_ptr<update_rule> make_step_rule(const starling::strategy::adamw& o) {
  return std::make_unique<adam>(o);
}

}  // namespace

double update_rule::first_step(const model& learned, std::span<float> parameters,
                               std::span<const float> adopted, const batch& examples) {
  std::ranges::copy(adopted, parameters.begin());
  return step(learned, parameters, adopted, examples);
}

std::optional<starling::strategy::gradient> local_optimizer(
    const starling::strategy::options& options) {
  namespace kind = starling::strategy;
  if (const auto* o = std::get_if<kind::scaffold>(&options)) {
    return kind::sgd{o->learning_rate, 0, o->weight_decay, o->work};
  }
  if (const auto* o = std::get_if<kind::fednova>(&options)) {
    return kind::sgd{o->learning_rate, o->momentum, o->weight_decay, o->work};
  }
  if (const auto* o = std::get_if<kind::feddyn>(&options)) {
    return kind::fedprox{o->learning_rate, o->alpha, 0, o->weight_decay, o->work};
  }
  return kind::as<kind::gradient>(options);
}

void exchange(state& s, std::vector<float>& memory, std::size_t dimension) {
  auto begun = static_cast<std::uint8_t>(!memory.empty());
  s.exchange(begun);
  if (s.reading()) memory.assign(begun != 0 ? dimension : 0, 0.0F);
  s.exchange(memory);
}

void exchange(state& s, messages::tensor& memory, std::size_t dimension) {
  auto begun = static_cast<std::uint8_t>(!memory.empty());
  s.exchange(begun);
  if (!s.reading()) return s.write(memory.bytes());
  memory = messages::tensor(begun != 0 ? dimension : 0);
  s.exchange(memory.mutate());
}

std::unique_ptr<update_rule> make_update_rule(const starling::strategy::gradient& options) {
  return std::visit([](const auto& o) { return make_step_rule(o); }, options);
}

const starling::strategy::local_work& work_of(const starling::strategy::gradient& options) {
  return std::visit([](const auto& o) -> const starling::strategy::local_work& { return o.work; },
                    options);
}

}  // namespace starling::optimizers
