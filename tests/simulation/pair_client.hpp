#pragma once

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include "messages/types/random.hpp"
#include "optimizers/external_member.hpp"
#include "optimizers/privacy/training/private_steps.hpp"

namespace pair_matrix {

/// Stands in for a `process` or Python client, which would cost a process each. Its data are a
/// point, towards which it moves the model with a momentum that checkpoints must keep.
class client final : public starling::optimizers::external_member {
  using tensor = starling::messages::tensor;
  using round_number = starling::messages::round_number;
  using measurement = starling::optimizers::measurement;

 public:
  /// `mu`: of FedProx. `flips`: it learns the opposite of its data.
  client(starling::messages::node_id node, tensor start, float mu, bool flips)
      : node_(node), mu_(mu), model_(std::move(start)), velocity_(model_.size()) {
    // Nodes 0 and 1 have the same data, so that FoolsGold has something to find.
    starling::messages::random_source random(std::max(node.value, 1U));
    for (std::size_t i = 0; i < model_.size(); ++i) {
      target_.push_back(static_cast<float>(random.uniform(0.5, 2)) * (flips ? -1.0F : 1.0F));
    }
  }
  starling::optimizers::proposal propose(round_number /*round*/) override {
    tensor next = model_;
    const auto values = next.mutate();
    const auto d = target_.size();
    const auto steps = steps_ ? steps_->per_round() : 2;
    std::ranges::fill(values.subspan(d), 0.0F);
    std::vector<float> gradient(d);
    for (std::size_t step = 0; step < steps; ++step) {
      for (std::size_t i = 0; i < d; ++i) gradient[i] = values[i] - target_[i];
      if (steps_ && !make_private(gradient)) break;
      for (std::size_t i = 0; i < d; ++i) {
        if (values.size() > d) {  // SCAFFOLD
          values[d + i] += gradient[i] / static_cast<float>(steps);
          gradient[i] += model_.values()[d + i];
        }
        velocity_[i] = 0.3F * velocity_[i] + (gradient[i] + mu_ * (values[i] - model_.values()[i]));
        values[i] -= 0.1F * velocity_[i];
      }
    }
    return {std::move(next), model_, {10}, loss_of(model_)};
  }
  [[nodiscard]] std::vector<starling::optimizers::parameter_block> layout() const override {
    return {{"layers.0.weight", 0, {2}}, {"layers.1.weight", 2, {target_.size() - 2}}};
  }
  [[nodiscard]] std::uint64_t rows() const override { return 10; }
  void train_privately(const std::shared_ptr<starling::optimizers::private_steps>& steps) override {
    steps_ = steps;
  }
  void adopt(const starling::messages::combination& heard, round_number /*round*/) override {
    model_ = heard.parameters;
  }
  [[nodiscard]] measurement measure(const tensor& model, round_number /*round*/) const override {
    const double loss = loss_of(model);
    return {{1 + node_.value},
            {{"loss", loss}, {"accuracy", 1 / (1 + loss)}, {"distance", std::sqrt(loss)}}};
  }
  [[nodiscard]] measurement last_fit() const override {
    return {{10}, {{"loss", loss_of(model_)}, {"speed", velocity_.front()}}};
  }
  [[nodiscard]] tensor parameters() const override { return model_; }
  bool exchange(starling::optimizers::state& s) override {
    s.exchange(model_.mutate());
    s.exchange(velocity_);
    return true;
  }

 private:
  /// All its rows have this gradient.
  bool make_private(std::vector<float>& gradient) {
    std::vector<std::uint32_t> batch;
    if (!steps_->begin(rows(), batch)) return false;
    double norm = 0;
    for (const double value : gradient) norm = std::hypot(norm, value);
    for (float& value : gradient)
      value *= static_cast<float>(static_cast<double>(batch.size()) *
                                  std::min(1.0, steps_->clip() / norm));
    steps_->finish(gradient);
    return true;
  }

  [[nodiscard]] double loss_of(const tensor& model) const {
    double loss = 0;
    for (std::size_t i = 0; i < target_.size(); ++i) {
      const double error = model.values()[i] - target_[i];
      loss += error * error;
    }
    return loss;
  }

  starling::messages::node_id node_;
  float mu_;
  tensor model_;
  std::vector<float> velocity_;
  std::vector<float> target_;
  std::shared_ptr<starling::optimizers::private_steps> steps_;
};

}  // namespace pair_matrix
