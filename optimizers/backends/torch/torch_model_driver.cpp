// libstarling_torch.so: TorchScript modules as models. Nothing else of Starling includes LibTorch.

#include <algorithm>
#include <cstdint>
#include <memory>
#include <mutex>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

#include <torch/script.h>
#include <torch/torch.h>

#include "optimizers/backends/torch/torch_door_driver.hpp"
#include "optimizers/core/models/predictor.hpp"

namespace starling::optimizers {

namespace {

constexpr double momentum = 0.1;  // by which a learner follows what is observed

/// What an example looks like to the module.
struct example_shape {
  std::vector<std::int64_t> from;  ///< As the data have it, behind the number of examples.
  bool channels_last = false;      ///< Height × width × channels: PyTorch has them first.
  bool text = false;               ///< Tokens: whole numbers.
};

example_shape shape_of(const dataset& d) {
  const auto& s = d.shape;
  const auto size = [&](std::size_t i) { return static_cast<std::int64_t>(s[i]); };
  if (s.size() == 3 && s[0] == 1 && s[2] == 1) return {{size(1)}, false, true};
  if (s.size() == 3) return {{size(0), size(1), size(2)}, s[2] <= 4 && s[0] > 4, false};
  if (s.size() == 2) return {{1, size(0), size(1)}, false, false};
  return {{static_cast<std::int64_t>(d.features)}, false, false};
}

/// Parameters, then running statistics, which are observed.
std::vector<std::pair<std::string, torch::Tensor>> tensors_of(const torch::jit::Module& of,
                                                              std::size_t& learned) {
  std::vector<std::pair<std::string, torch::Tensor>> all;
  for (const auto& one : of.named_parameters()) all.emplace_back(one.name, one.value);
  learned = all.size();
  for (const auto& one : of.named_buffers()) {
    if (one.value.is_floating_point()) all.emplace_back(one.name, one.value);
  }
  return all;
}

/// Modules hold their parameters: each thread takes a copy for as long as it computes.
class torch_model final : public optimizers::model, public predictor {
 public:
  torch_model(const char* path, const dataset& train)
      : first_(torch::jit::load(path)), shape_(shape_of(train)), classes_(train.classes) {
    features_ = train.features;
    std::size_t learned = 0;
    for (const auto& [name, value] : tensors_of(first_, learned)) {
      parameter_block block{name, dimension_, {}, layout_.size() >= learned};
      for (const auto size : value.sizes()) block.shape.push_back(static_cast<std::size_t>(size));
      if (block.shape.empty()) block.shape.push_back(1);
      dimension_ += static_cast<std::size_t>(value.numel());
      layout_.push_back(std::move(block));
    }
    // Whether it takes these examples shows now, not in the first round.
    const std::size_t some = std::min<std::size_t>(2, train.size());
    (void)evaluate(start(), {std::span(train.inputs).first(some * features_),
                             std::span(train.targets).first(some)});
  }

  [[nodiscard]] std::size_t dimension() const override { return dimension_; }
  [[nodiscard]] std::size_t features() const override { return features_; }
  [[nodiscard]] std::vector<parameter_block> layout() const override { return layout_; }
  /// As the module was saved.
  void initialise(std::span<float> parameters, messages::random_source& /*random*/) const override {
    std::ranges::copy(start(), parameters.begin());
  }

  double gradient(std::span<const float> parameters, const batch& examples,
                  std::span<float> gradient) const override {
    const worker own(*this, parameters);
    own.module->train();
    for (const auto& one : own.tensors) {
      if (one.requires_grad()) one.mutable_grad() = torch::Tensor();
    }
    const auto said = ask(own, examples);
    const auto loss = loss_of(said, targets_of(examples));
    loss.backward();
    std::size_t at = 0;
    for (std::size_t i = 0; i < own.tensors.size(); ++i) {
      const auto& value = own.tensors[i];
      const auto size = static_cast<std::size_t>(value.numel());
      const auto to = gradient.subspan(at, size);
      if (layout_[i].observed) {
        const auto now = value.detach().contiguous();
        for (std::size_t k = 0; k < size; ++k) {
          to[k] = (parameters[at + k] - now.data_ptr<float>()[k]) / static_cast<float>(momentum);
        }
      } else if (value.grad().defined()) {
        const auto slope = value.grad().contiguous();
        std::copy_n(slope.data_ptr<float>(), size, to.begin());
      } else {
        std::ranges::fill(to, 0.0F);
      }
      at += size;
    }
    return loss.item<double>();
  }

  [[nodiscard]] evaluation evaluate(std::span<const float> parameters,
                                    const batch& examples) const override {
    double loss = 0;
    double right = 0;
    each_part(parameters, examples, [&](const torch::Tensor& said, const batch& some) {
      const auto wanted = targets_of(some);
      loss += loss_of(said, wanted).item<double>() * static_cast<double>(some.size());
      if (classes_ > 0) right += said.argmax(-1).eq(wanted).sum().item<double>();
    });
    const auto n = static_cast<double>(examples.size());
    const double nothing = std::numeric_limits<double>::quiet_NaN();
    return {.loss = loss / n, .accuracy = classes_ > 0 ? right / n : nothing};
  }

  [[nodiscard]] std::vector<float> predict(std::span<const float> parameters,
                                           const batch& examples) const override {
    std::vector<float> all;
    each_part(parameters, examples, [&](const torch::Tensor& said, const batch& /*some*/) {
      append(classes_ > 0 ? said.argmax(-1).to(torch::kFloat) : said, all);
    });
    return all;
  }
  [[nodiscard]] std::vector<float> probabilities(std::span<const float> parameters,
                                                 const batch& examples) const override {
    std::vector<float> all;
    if (classes_ == 0) return all;
    each_part(parameters, examples, [&](const torch::Tensor& said, const batch& /*some*/) {
      append(said.softmax(-1), all);
    });
    return all;
  }

 private:
  struct copy {
    torch::jit::Module module;
    std::vector<torch::Tensor> tensors;
  };
  /// A copy with these parameters, given back at the end.
  struct worker {
    worker(const torch_model& from, std::span<const float> parameters) : owner(from) {
      {
        const std::lock_guard lock(from.mutex_);
        if (!from.idle_.empty()) {
          held = std::move(from.idle_.back());
          from.idle_.pop_back();
        }
      }
      if (!held) {
        const torch::NoGradGuard unwatched;  // a copy that is watched would know where it is from
        held = std::make_unique<copy>();
        held->module = from.first_.deepcopy();
        std::size_t learned = 0;
        for (auto& one : tensors_of(held->module, learned)) {
          one.second.set_requires_grad(held->tensors.size() < learned);
          held->tensors.push_back(one.second);
        }
      }
      module = &held->module;
      tensors = held->tensors;
      const torch::NoGradGuard unwatched;
      const float* next = parameters.data();
      for (const auto& one : tensors) {
        // It is read alone, whatever the type says.
        one.copy_(
            torch::from_blob(const_cast<float*>(next), one.sizes(), torch::kFloat));  // NOLINT
        next += one.numel();
      }
    }
    ~worker() {
      const std::lock_guard lock(owner.mutex_);
      owner.idle_.push_back(std::move(held));
    }
    worker(const worker&) = delete;
    worker& operator=(const worker&) = delete;

    const torch_model& owner;
    std::unique_ptr<copy> held;
    torch::jit::Module* module = nullptr;
    std::vector<torch::Tensor> tensors;
  };

  [[nodiscard]] std::vector<float> start() const {
    std::vector<float> all;
    std::size_t learned = 0;
    for (const auto& one : tensors_of(first_, learned)) append(one.second, all);
    return all;
  }
  static void append(const torch::Tensor& from, std::vector<float>& to) {
    const auto numbers = from.detach().to(torch::kFloat).contiguous();
    to.insert(to.end(), numbers.data_ptr<float>(), numbers.data_ptr<float>() + numbers.numel());
  }

  [[nodiscard]] torch::Tensor ask(const worker& own, const batch& examples) const {
    auto shape = shape_.from;
    shape.insert(shape.begin(), static_cast<std::int64_t>(examples.size()));
    auto inputs = torch::from_blob(const_cast<float*>(examples.inputs.data()), shape,
                                   torch::kFloat);  // NOLINT
    if (shape_.channels_last) inputs = inputs.permute({0, 3, 1, 2}).contiguous();
    if (shape_.text) inputs = inputs.to(torch::kLong);
    return own.module->forward({inputs}).toTensor();
  }
  [[nodiscard]] torch::Tensor targets_of(const batch& examples) const {
    const auto n = static_cast<std::int64_t>(examples.size());
    auto all = torch::from_blob(const_cast<float*>(examples.targets.data()), {n},
                                torch::kFloat);  // NOLINT
    return classes_ > 0 ? all.to(torch::kLong) : all;
  }
  [[nodiscard]] torch::Tensor loss_of(const torch::Tensor& said,
                                      const torch::Tensor& wanted) const {
    if (classes_ > 0) return torch::nn::functional::cross_entropy(said, wanted);
    return torch::nn::functional::mse_loss(said.reshape({-1}), wanted);
  }
  template <class Take>
  void each_part(std::span<const float> parameters, const batch& examples, Take take) const {
    constexpr std::size_t most = 256;
    const torch::NoGradGuard unwatched;
    const worker own(*this, parameters);
    own.module->eval();
    for (std::size_t at = 0; at < examples.size(); at += most) {
      const std::size_t n = std::min(most, examples.size() - at);
      const batch some{examples.inputs.subspan(at * features_, n * features_),
                       examples.targets.subspan(at, n)};
      take(ask(own, some), some);
    }
  }

  torch::jit::Module first_;
  example_shape shape_;
  std::size_t classes_;
  std::size_t features_ = 0;
  std::size_t dimension_ = 0;
  std::vector<parameter_block> layout_;
  mutable std::mutex mutex_;
  mutable std::vector<std::unique_ptr<copy>> idle_;  // guarded by mutex_
};

}  // namespace

}  // namespace starling::optimizers

extern "C" starling::optimizers::model* starling_torch_model(
    const char* path, const starling::optimizers::dataset& train, std::string& why) {
  try {
    at::set_num_threads(1);  // the nodes of a swarm work side by side
    return new starling::optimizers::torch_model(path, train);  // NOLINT: the caller owns it
  } catch (const c10::Error& e) {
    why = e.what_without_backtrace();
  } catch (const std::exception& e) {
    why = e.what();
  }
  why = why.substr(0, why.find('\n'));
  return nullptr;
}
