#include "optimizers/core/server/server_step.hpp"

#include <cmath>
#include <utility>

#include "messages/types/device_arithmetic.hpp"
#include "optimizers/core/gradient/learning_rate.hpp"

namespace starling::optimizers {

namespace {

using messages::moment_step;
using messages::tensor;
using step_inputs = server_step::inputs;

float* moments(tensor& held, const step_inputs& in) {
  if (held.size() != in.present.size()) held = tensor(in.present.size());
  return held.mutate().data();
}

/// present + change(i, weight · (combined − present)).
tensor changed(const step_inputs& in, auto change) {
  auto out = tensor::uninitialised(in.present.size());
  const auto x = in.present.values();
  const auto combined = in.combined.values();
  const auto to = out.mutate();
  const auto weight = static_cast<float>(in.weight);
  for (std::size_t i = 0; i < to.size(); ++i)
    to[i] = x[i] + change(i, weight * (combined[i] - x[i]));
  return out;
}

/// `grown`: what becomes of v beside Δ².
tensor adapted(moment_step o, const step_inputs& in, server_memory& memory, auto grown) {
  return changed(in, [=, m = moments(memory.first, in), v = moments(memory.second, in)](
                         std::size_t i, float delta) {
    m[i] = o.beta1 * m[i] + (1 - o.beta1) * delta;
    v[i] = grown(v[i] + o.second_start, delta * delta);
    return o.rate * m[i] / (std::sqrt(v[i]) + o.epsilon);
  });
}

/// The kernel server_step.cl has the same expressions.
tensor stepped_on_processor(moment_step o, const step_inputs& in, server_memory& memory) {
  switch (o.rule) {
    case moment_step::kind::plain:
      return changed(in, [o](std::size_t, float delta) { return o.rate * delta; });
    case moment_step::kind::heavy_ball:
      return changed(in, [o, m = moments(memory.first, in)](std::size_t i, float delta) {
        m[i] = o.beta1 * m[i] + delta;
        return o.rate * m[i];
      });
    case moment_step::kind::nesterov:
      return changed(in, [o, m = moments(memory.first, in)](std::size_t i, float delta) {
        m[i] = o.beta1 * m[i] + delta;
        return o.rate * (delta + o.beta1 * m[i]);
      });
    case moment_step::kind::adagrad:
      return adapted(o, in, memory, [](float v, float square) { return v + square; });
    case moment_step::kind::adam:
      return adapted(o, in, memory,
                     [o](float v, float square) { return o.beta2 * v + (1 - o.beta2) * square; });
    case moment_step::kind::yogi:
      return adapted(o, in, memory, [o](float v, float square) {
        return v - (1 - o.beta2) * std::copysign(square, v - square);
      });
    case moment_step::kind::adamw:
      break;
  }
  return changed(in, [o, x = in.present.values(), m = moments(memory.first, in),
                      v = moments(memory.second, in)](std::size_t i, float delta) {
    m[i] = o.beta1 * m[i] + (1 - o.beta1) * delta;
    v[i] = o.beta2 * v[i] + (1 - o.beta2) * delta * delta;
    return o.rate * (m[i] / o.bias1 / (std::sqrt(v[i] / o.bias2) + o.epsilon) - o.decay * x[i]);
  });
}

moment_step step_of(server::plain o, const step_inputs& /*in*/, const server_memory& /*memory*/) {
  return {.rule = moment_step::kind::plain, .rate = o.learning_rate};
}

moment_step step_of(server::heavy_ball o, const step_inputs& /*in*/,
                    const server_memory& /*memory*/) {
  return {.rule = moment_step::kind::heavy_ball, .rate = o.learning_rate, .beta1 = o.momentum};
}

moment_step step_of(server::nesterov o, const step_inputs& /*in*/,
                    const server_memory& /*memory*/) {
  return {.rule = moment_step::kind::nesterov, .rate = o.learning_rate, .beta1 = o.momentum};
}

/// Its second moment begins at epsilon².
moment_step adaptive_step(moment_step::kind rule, auto o, float beta2,
                          const server_memory& memory) {
  return {.rule = rule,
          .rate = o.learning_rate,
          .beta1 = o.beta1,
          .beta2 = beta2,
          .epsilon = o.epsilon,
          .second_start = memory.second.empty() ? o.epsilon * o.epsilon : 0};
}

moment_step step_of(server::adagrad o, const step_inputs& /*in*/, const server_memory& memory) {
  return adaptive_step(moment_step::kind::adagrad, o, 0, memory);
}

moment_step step_of(server::adam o, const step_inputs& /*in*/, const server_memory& memory) {
  return adaptive_step(moment_step::kind::adam, o, o.beta2, memory);
}

moment_step step_of(server::yogi o, const step_inputs& /*in*/, const server_memory& memory) {
  return adaptive_step(moment_step::kind::yogi, o, o.beta2, memory);
}

moment_step step_of(const starling::strategy::adamw& o, const step_inputs& in,
                    const server_memory& memory) {
  const auto bias = [&](float beta) {
    return static_cast<float>(1 - std::pow(beta, memory.steps));
  };
  return {.rule = moment_step::kind::adamw,
          .rate = learning_rate(in.round, o.learning_rate, o.work.schedule),
          .beta1 = o.beta1,
          .beta2 = o.beta2,
          .epsilon = o.epsilon,
          .bias1 = bias(o.beta1),
          .bias2 = bias(o.beta2),
          .decay = o.weight_decay};
}

template <class Options>
class library_step final : public server_step {
 public:
  explicit library_step(Options o) : o_(std::move(o)) {}
  [[nodiscard]] tensor next(const inputs& in, server_memory& memory) const override {
    auto step = step_of(o_, in, memory);
    step.weight = static_cast<float>(in.weight);
    auto device = messages::arithmetic_of(in.combined);
    if (!device) device = messages::arithmetic_of(in.present);
    return device ? device->stepped(step, in.present, in.combined, memory.first, memory.second)
                  : stepped_on_processor(step, in, memory);
  }

 private:
  Options o_;
};

void exchange_moments(state& s, tensor& numbers) {
  auto size = static_cast<std::uint64_t>(numbers.size());
  s.exchange(size);
  if (!s.reading()) {
    tensor copy = numbers;  // whoever shares the storage goes on doing so
    return s.exchange(copy.mutate());
  }
  if (size > s.left() / sizeof(float)) return s.refuse();
  numbers = tensor(size);
  s.exchange(numbers.mutate());
}

}  // namespace

void server_memory::exchange(state& s) {
  exchange_moments(s, first);
  exchange_moments(s, second);
  s.exchange(steps);
}

std::shared_ptr<const server_step> make_server_step(const server::options& options) {
  return std::visit(
      [](auto o) -> std::shared_ptr<const server_step> {
        return std::make_shared<library_step<decltype(o)>>(o);
      },
      options);
}

std::shared_ptr<const server_step> make_sharded_step(const starling::strategy::adamw& options) {
  return std::make_shared<library_step<starling::strategy::adamw>>(options);
}

}  // namespace starling::optimizers
