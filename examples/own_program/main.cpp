// All commands of `starling`, and a model and a rule of your own that swarm files can name.
#include <starling/extensions.hpp>
#include <starling/starling.hpp>

using namespace starling;
using optimizers::batch;
using slots = std::span<float>;

struct settings {
  float pull = 1;
};  // what a file may say of the model
/// A typical example of each class: whatever is nearest to one is of that class.
struct typical final : optimizers::model, optimizers::onnx_form {
  typical(settings s, const auto& d) : said(s), inputs(d.features), classes(d.classes) {}
  std::size_t dimension() const override { return classes * inputs; }
  std::size_t features() const override { return inputs; }
  void initialise(slots w, messages::random_source&) const override { std::ranges::fill(w, 0.5F); }
  double gradient(std::span<const float> w, const batch& b, slots g) const override {
    std::ranges::fill(g, 0.0F);
    for (std::size_t i = 0; i < b.inputs.size(); ++i) {
      const auto k = static_cast<std::size_t>(b.targets[i / inputs]) * inputs + i % inputs;
      g[k] += said.pull * (w[k] - b.inputs[i]) / static_cast<float>(b.size());
    }
    return evaluate(w, b).loss;
  }
  optimizers::evaluation evaluate(std::span<const float> w, const batch& b) const override {
    double loss = 0, right = 0;
    for (std::size_t i = 0; i < b.size(); ++i) {
      std::vector<double> far(classes);
      for (std::size_t k = 0; k < w.size(); ++k)
        far[k / inputs] += std::pow(w[k] - b.inputs[i * inputs + k % inputs], 2);
      const double own = far[static_cast<std::size_t>(b.targets[i])];
      loss += own / static_cast<double>(b.size());
      right += own <= std::ranges::min(far) ? 1.0 / static_cast<double>(b.size()) : 0;
    }
    return {loss, right};
  }
  /// For `export`: the nearest w is the one with the largest 2 w·x - w·w.
  std::string add_nodes(optimizers::onnx_graph& graph, const std::string& x,
                        std::span<const float> w) const override {
    std::vector<float> bias(classes);
    for (std::size_t k = 0; k < w.size(); ++k) bias[k / inputs] -= w[k] * w[k];
    const auto rows = std::ssize(bias), columns = std::ssize(w) / rows;
    return graph.add("Gemm", {x, graph.constant({rows, columns}, w), graph.constant({rows}, bias)},
                     {{"alpha", 2.0F}, {"transB", std::int64_t{1}}});
  }
  settings said;
  std::size_t inputs, classes;
};
/// Believes whoever has changed the model the least.
struct cautious final : aggregation::rule {
  std::string_view name() const override { return "cautious"; }
  std::size_t contributions_min(std::size_t f) const override { return f + 1; }
  messages::result<messages::combination, aggregation::rule_error> decide(
      aggregation::gathering& heard) override {
    const auto& far = heard.squared_norms();
    const std::size_t one = std::ranges::min_element(far) - far.begin();
    return heard.combined(heard.row(one), std::span(&one, 1));
  }
};

int main(int count, char** words) {
  extensions mine;
  mine.rule("cautious", "whoever has changed the least", std::make_unique<cautious>);
  mine.model<settings>("typical", "a typical example of each class",
                       {setting::number("pull", &settings::pull, 0, 10, "How far one step goes.")},
                       [](auto& s, auto& data) { return std::make_shared<typical>(s, data); });
  return program(count, words, mine);
}
