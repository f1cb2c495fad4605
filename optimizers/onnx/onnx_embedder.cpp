#include "optimizers/onnx/onnx_embedder.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <utility>

#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/onnx/operators/onnx_runner.hpp"

namespace starling::optimizers {

namespace {

class imported_embedder final : public layer {
 public:
  imported_embedder(onnx_file file, std::size_t length)
      : runner_(std::move(file)),
        length_(length),
        width_(embed(std::vector<float>(length)).size()) {}

  [[nodiscard]] std::string name() const override { return "embed_text onnx"; }
  [[nodiscard]] layer_shape outputs() const override { return {1, 1, width_}; }
  void forward(const step& s) const override {
    for (std::size_t i = 0; i < s.examples; ++i) {
      const auto vector = embed({s.inputs + i * length_, length_});
      if (vector.size() != width_) throw std::runtime_error("the embedder's width changes");
      std::ranges::copy(vector, s.outputs + i * width_);
    }
  }
  void backward(const step& /*s*/, const step_back& /*d*/) const override {}

 private:
  [[nodiscard]] std::map<std::string, onnx_tensor> inputs_for(std::span<const float> text) const {
    std::map<std::string, onnx_tensor> all;
    for (const auto& input : runner_.file().inputs) {
      onnx_tensor one{
          {1, static_cast<std::int64_t>(length_)}, std::vector<float>(length_), {}, input.whole};
      if (all.empty()) {
        std::ranges::copy(text, one.numbers.begin());
      } else if (input.name.find("mask") != std::string::npos) {
        std::fill_n(one.numbers.begin(), text.size(), 1.0F);
      }
      if (one.whole) {
        for (const float x : std::exchange(one.numbers, {})) one.wholes.push_back(std::llround(x));
      }
      all[input.name] = std::move(one);
    }
    return all;
  }

  [[nodiscard]] std::vector<float> embed(std::span<const float> text) const {
    while (text.size() > 1 && text.back() == 0) text = text.first(text.size() - 1);
    const auto all = runner_.run(inputs_for(text));
    const onnx_tensor said = all.empty() ? onnx_tensor() : all.front();
    const bool each = said.shape.size() == 3 && std::cmp_equal(said.shape[1], length_);
    if (said.numbers.empty() || (!each && said.shape.size() != 2) || said.shape[0] != 1) {
      throw std::runtime_error("it says neither 1 × width nor 1 × tokens × width real numbers");
    }
    if (!each) return said.numbers;
    std::vector<float> mean(said.size() / length_);
    for (std::size_t i = 0; i < text.size() * mean.size(); ++i) {
      mean[i % mean.size()] += said.numbers[i] / static_cast<float>(text.size());
    }
    return mean;
  }

  onnx_runner runner_;
  std::size_t length_;
  std::size_t width_;
};

}  // namespace

embedder_factory onnx_embedder(std::filesystem::path file) {
  return [file = std::move(file)](const layer_shape& inputs) {
    const auto bytes = read_whole(file);
    if (!bytes) throw std::runtime_error(bytes.error());
    try {
      return std::make_unique<const imported_embedder>(read_onnx(*bytes), inputs.size());
    } catch (const std::runtime_error& why) {
      throw std::runtime_error(file.string() + ": " + why.what());
    }
  };
}

}  // namespace starling::optimizers
