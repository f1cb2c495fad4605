#include "optimizers/core/server/server_step.hpp"

#include <cmath>
#include <utility>

#include "optimizers/core/gradient/learning_rate.hpp"

namespace starling::optimizers {

namespace {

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

/// `grown`: what becomes of v beside Δ². It begins at epsilon².
tensor adapted(auto o, const step_inputs& in, server_memory& memory, auto grown) {
  const float start = memory.second.empty() ? o.epsilon * o.epsilon : 0;
  return changed(in, [=, m = moments(memory.first, in), v = moments(memory.second, in)](
                         std::size_t i, float delta) {
    m[i] = o.beta1 * m[i] + (1 - o.beta1) * delta;
    v[i] = grown(v[i] + start, delta * delta);
    return o.learning_rate * m[i] / (std::sqrt(v[i]) + o.epsilon);
  });
}

tensor stepped(server::plain o, const step_inputs& in, server_memory& /*memory*/) {
  return changed(in, [o](std::size_t, float delta) { return o.learning_rate * delta; });
}

tensor stepped(server::heavy_ball o, const step_inputs& in, server_memory& memory) {
  return changed(in, [o, m = moments(memory.first, in)](std::size_t i, float delta) {
    m[i] = o.momentum * m[i] + delta;
    return o.learning_rate * m[i];
  });
}

tensor stepped(server::nesterov o, const step_inputs& in, server_memory& memory) {
  return changed(in, [o, m = moments(memory.first, in)](std::size_t i, float delta) {
    m[i] = o.momentum * m[i] + delta;
    return o.learning_rate * (delta + o.momentum * m[i]);
  });
}

tensor stepped(server::adagrad o, const step_inputs& in, server_memory& memory) {
  return adapted(o, in, memory, [](float v, float square) { return v + square; });
}

tensor stepped(server::adam o, const step_inputs& in, server_memory& memory) {
  return adapted(o, in, memory,
                 [o](float v, float square) { return o.beta2 * v + (1 - o.beta2) * square; });
}

tensor stepped(server::yogi o, const step_inputs& in, server_memory& memory) {
  return adapted(o, in, memory, [o](float v, float square) {
    return v - (1 - o.beta2) * std::copysign(square, v - square);
  });
}

tensor stepped(const starling::strategy::adamw& o, const step_inputs& in, server_memory& memory) {
  const auto bias = [&](float beta) {
    return static_cast<float>(1 - std::pow(beta, memory.steps));
  };
  const float rate = learning_rate(in.round, o.learning_rate, o.work.schedule);
  const float keep1 = o.beta1, keep2 = o.beta2, epsilon = o.epsilon, decay = o.weight_decay;
  const float bias1 = bias(keep1), bias2 = bias(keep2);
  return changed(in, [=, x = in.present.values(), m = moments(memory.first, in),
                      v = moments(memory.second, in)](std::size_t i, float delta) {
    m[i] = keep1 * m[i] + (1 - keep1) * delta;
    v[i] = keep2 * v[i] + (1 - keep2) * delta * delta;
    return rate * (m[i] / bias1 / (std::sqrt(v[i] / bias2) + epsilon) - decay * x[i]);
  });
}

template <class Options>
class library_step final : public server_step {
 public:
  explicit library_step(Options o) : o_(std::move(o)) {}
  [[nodiscard]] tensor next(const inputs& in, server_memory& memory) const override {
    return stepped(o_, in, memory);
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
