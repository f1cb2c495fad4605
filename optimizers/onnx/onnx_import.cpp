#include "optimizers/onnx/onnx_import.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>
#include <set>
#include <stdexcept>
#include <utility>

#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/inference/model/model_notes.hpp"
#include "optimizers/onnx/backend/onnx_model.hpp"
#include "optimizers/onnx/format/external_data.hpp"
#include "optimizers/onnx/operators/operation.hpp"

namespace starling::optimizers {

namespace {

/// The operator that computes the first output, behind those that only move numbers.
std::string last_operation(const onnx_file& file) {
  static const std::set<std::string> moving{"Identity", "Reshape", "Flatten",   "Squeeze",
                                            "Cast",     "Dropout", "Unsqueeze", "Transpose",
                                            "Gather",   "Slice"};
  std::string wanted = file.outputs.front();
  for (auto node = file.nodes.rbegin(); node != file.nodes.rend(); ++node) {
    if (node->outputs.front() != wanted) continue;
    if (!moving.contains(node->operation) || node->inputs.empty()) return node->operation;
    wanted = node->inputs.front();
  }
  return "";
}

class imported_network final : public optimizers::model, public predictor {
 public:
  explicit imported_network(onnx_model loaded) : asks_(std::move(loaded)) {
    const auto& inputs = asks_.file->inputs;
    if (inputs.size() != 1) {
      throw std::runtime_error("it has " + std::to_string(inputs.size()) + " inputs, not one");
    }
    shape_ = inputs.front().shape;
    if (shape_.size() < 2 ||
        std::any_of(shape_.begin() + 1, shape_.end(), [](auto x) { return x < 1; })) {
      throw std::runtime_error("its input does not say how many numbers an example has");
    }
    at_once_ = static_cast<std::size_t>(std::max<std::int64_t>(0, shape_.front()));
    shape_.front() = 1;
    features_ = numbers_in(shape_);
    const std::vector<float> none(features_);
    outputs_ = ask({none, std::span<const float>(&first_target_, 1)}).size();
    if (outputs_ == 0) throw std::runtime_error("it has no output values");
    const auto last = last_operation(*asks_.file);
    gives_probabilities_ = last == "Sigmoid" || last == "HardSigmoid" || last == "Softmax" ||
                           (outputs_ > 1 && always_sums_to_one());
  }

  [[nodiscard]] const onnx_file& file() const { return *asks_.file; }
  [[nodiscard]] bool wants_planes() const {
    return shape_.size() == 4 && shape_[1] == 3 && shape_[3] != 3;
  }
  [[nodiscard]] std::size_t outputs() const { return outputs_; }
  /// Whether its outputs are the prediction itself, and not scores of classes.
  [[nodiscard]] bool predicts_numbers() const {
    return outputs_ == 1 || asks_.file->notes.contains("continuous_actions");
  }
  [[nodiscard]] std::size_t dimension() const override { return 0; }
  [[nodiscard]] std::size_t features() const override { return features_; }
  void initialise(std::span<float> /*parameters*/,
                  messages::random_source& /*random*/) const override {}
  double gradient(std::span<const float> /*parameters*/, const batch& /*examples*/,
                  std::span<float> /*gradient*/) const override {
    throw std::logic_error("a model of ONNX is asked, not trained");
  }
  [[nodiscard]] evaluation evaluate(std::span<const float> parameters,
                                    const batch& examples) const override {
    const auto said = predicts_numbers() ? ask(examples) : probabilities(parameters, examples);
    double loss = 0;
    std::size_t right = 0;
    for (std::size_t i = 0; i < examples.size(); ++i) {
      const auto one = std::span(said).subspan(i * outputs_, outputs_);
      const auto target = static_cast<double>(examples.targets[i]);
      if (outputs_ == 1) {
        loss += std::pow(static_cast<double>(one[0]) - target, 2);
        continue;
      }
      const auto wanted = static_cast<std::size_t>(target);
      loss -= std::log(std::max(1e-30, static_cast<double>(one[std::min(wanted, outputs_ - 1)])));
      right += std::ranges::max_element(one) - one.begin() == static_cast<std::ptrdiff_t>(wanted);
    }
    const auto n = static_cast<double>(examples.size());
    constexpr double nothing = std::numeric_limits<double>::quiet_NaN();
    return {.loss = loss / n, .accuracy = outputs_ == 1 ? nothing : static_cast<double>(right) / n};
  }
  [[nodiscard]] std::vector<float> predict(std::span<const float> /*parameters*/,
                                           const batch& examples) const override {
    auto said = ask(examples);
    if (predicts_numbers()) return said;
    std::vector<float> out;
    for (std::size_t i = 0; i < said.size(); i += outputs_) {
      const auto one = std::span(said).subspan(i, outputs_);
      out.push_back(static_cast<float>(std::ranges::max_element(one) - one.begin()));
    }
    return out;
  }
  [[nodiscard]] std::vector<float> probabilities(std::span<const float> /*parameters*/,
                                                 const batch& examples) const override {
    if (predicts_numbers()) return {};
    auto said = ask(examples);
    if (gives_probabilities_) return said;
    for (std::size_t i = 0; i < said.size(); i += outputs_) {
      const auto one = std::span(said).subspan(i, outputs_);
      const float most = std::ranges::max(one);
      double sum = 0;
      for (float& p : one) sum += static_cast<double>(p = std::exp(p - most));
      for (float& p : one) p /= static_cast<float>(sum);
    }
    return said;
  }

 private:
  /// Tried on a few examples, so that the scores of one row that happen to sum to 1 still get their
  /// softmax. The inputs are 0 or 1, which are valid tokens too.
  [[nodiscard]] bool always_sums_to_one() const {
    for (std::size_t period = 1; period <= 3; ++period) {
      std::vector<float> inputs(features_);
      for (std::size_t i = 0; period > 1 && i < features_; i += period - 1) inputs[i] = 1;
      double sum = 0;
      for (const float p : ask({inputs, std::span<const float>(&first_target_, 1)})) {
        sum += p < 0 ? 2 : static_cast<double>(p);
      }
      if (!(std::abs(sum - 1) < 1e-3)) return false;
    }
    return true;
  }

  /// The first output, flat. Where the file takes a fixed number of examples, zeros fill them up.
  [[nodiscard]] std::vector<float> ask(const batch& examples) const {
    const std::size_t most = at_once_ == 0 ? examples.size() : at_once_;
    std::vector<float> out;
    for (std::size_t at = 0; at < examples.size(); at += most) {
      const std::size_t n = std::min(most, examples.size() - at);
      const auto some = examples.inputs.subspan(at * features_, n * features_);
      onnx_tensor inputs{shape_, {}, {}, asks_.file->inputs.front().whole};
      inputs.shape.front() = static_cast<std::int64_t>(most);
      if (inputs.whole) {
        for (const float x : some) inputs.wholes.push_back(static_cast<std::int64_t>(x));
        inputs.wholes.resize(most * features_);
      } else {
        inputs.numbers.assign(some.begin(), some.end());
        inputs.numbers.resize(most * features_);
      }
      const auto said = asks_.run({{asks_.file->inputs.front().name, std::move(inputs)}});
      if (said.whole)
        throw std::runtime_error(
            "its first output has whole numbers; it must have the scores, probabilities or values");
      const auto& numbers = said.numbers;
      const std::size_t own = numbers.size() / most * n;
      out.insert(out.end(), numbers.begin(), numbers.begin() + static_cast<std::ptrdiff_t>(own));
    }
    return out;
  }

  onnx_model asks_;
  onnx_shape shape_;         ///< Of one example.
  std::size_t at_once_ = 0;  ///< Examples that the file takes; 0: any number.
  std::size_t features_ = 0;
  std::size_t outputs_ = 0;
  float first_target_ = 0;
  bool gives_probabilities_ = false;
};

/// A list of names in the metadata, as `starling export` writes it; empty where there is none.
std::vector<std::string> names_in(const onnx_file& file, const char* key) {
  const auto found = file.notes.find(key);
  if (found == file.notes.end()) return {};
  const auto list = nlohmann::json::parse(found->second, nullptr, false);
  std::vector<std::string> out;
  if (!list.is_array()) return out;
  for (const auto& one : list) out.push_back(one.is_string() ? one.get<std::string>() : one.dump());
  return out;
}

/// The classes of a classifier of the domain `ai.onnx.ml`, as skl2onnx writes it.
std::vector<std::string> classifier_labels(const onnx_file& file) {
  for (const auto& node : file.nodes) {
    for (const auto& [name, given] : node.attributes) {
      if (node.domain != "ai.onnx.ml" || !name.starts_with("classlabels_")) continue;
      auto labels = given.texts;
      for (const auto number : given.wholes) labels.push_back(std::to_string(number));
      if (!labels.empty()) return labels;
    }
  }
  return {};
}

/// The graph scales by itself. `factors`: by input, what undoes its unit factors; empty: nothing.
std::shared_ptr<const typed_schema> without_scaling(typed_schema schema,
                                                    const std::vector<float>& factors) {
  std::size_t input = 0;
  for (auto& column : schema.columns) {
    column.offset = 0;
    column.factor = column.width() == 0 || factors.empty() ? 1 : factors[input];
    input += column.width();
  }
  return std::make_shared<const typed_schema>(std::move(schema));
}

/// Takes the preprocessing that `starling export` has recorded. Tables are converted with the
/// factors of their own site, so the scaling undoes those that the graph applies.
void take_exported_notes(const model_metadata& metadata, trained_model& out) {
  const auto graph_factors = metadata.find("graph_factors");
  if (graph_factors == metadata.end()) return;
  const std::size_t features = out.network->features();
  auto notes = read_model_notes(metadata, features);
  if (!notes) throw std::runtime_error(notes.error());
  out.schema.label = std::move(notes->schema.label);
  out.schema.scaling.missing = std::move(notes->schema.scaling.missing);
  out.schema.cell_units = std::move(notes->schema.cell_units);
  out.units = std::move(notes->units);
  out.range = std::move(notes->range);
  out.table_format = std::move(notes->table_format);
  if (notes->threshold && notes->threshold->positive < out.schema.classes.size()) {
    out.threshold = notes->threshold;
  }
  const auto factors = nlohmann::json::parse(graph_factors->second, nullptr, false);
  const auto positive = [](const nlohmann::json& x) { return x.is_number() && x > 0; };
  if (!factors.is_array() || (!factors.empty() && factors.size() != features) ||
      !std::all_of(factors.begin(), factors.end(), positive)) {
    throw std::runtime_error("its metadata 'graph_factors' must be a factor for each input");
  }
  out.schema.scaling.offset.resize(factors.size());
  for (const auto& factor : factors) out.schema.scaling.factor.push_back(1 / factor.get<float>());
  if (notes->schema.typed)
    out.schema.typed = without_scaling(*notes->schema.typed, out.schema.scaling.factor);
}

}  // namespace

messages::result<trained_model, std::string> from_onnx(std::string_view bytes,
                                                       const onnx_data_reader& external,
                                                       const std::filesystem::path& path) {
  try {
    std::shared_ptr<const imported_network> net;
    open_onnx_model(bytes, path, external, [&](onnx_model loaded) {
      net = std::make_shared<const imported_network>(std::move(loaded));
    });
    const auto& file = net->file();
    const auto& metadata = file.notes;
    trained_model out;
    auto inputs = names_in(file, "inputs");
    out.schema.classes = names_in(file, "classes");
    if (out.schema.classes.empty()) out.schema.classes = classifier_labels(file);
    const bool planes = file.notes.contains("channels_first");

    if (inputs.size() == net->features()) out.schema.inputs = std::move(inputs);
    out.schema.unnamed = out.schema.inputs.empty() ? net->features() : 0;
    auto& classes = out.schema.classes;
    if (net->predicts_numbers()) {
      classes.clear();
      out.answer_width = net->outputs();
    }
    if (classes.size() > net->outputs()) classes.resize(net->outputs());
    while (!net->predicts_numbers() && classes.size() < net->outputs()) {
      classes.push_back(std::to_string(classes.size()));
    }
    out.wants_planes = planes || net->wants_planes();
    out.network = net;
    out.answers = net;
    take_exported_notes(metadata, out);
    return out;
  } catch (const altered_onnx_file& why) {
    return messages::failure{std::string(why.what())};
  } catch (const std::runtime_error& why) {
    return messages::failure{std::string("this model of ONNX is not understood: ") + why.what()};
  }
}

messages::result<trained_model, std::string> read_onnx_model(const std::filesystem::path& path) {
  const auto bytes = read_whole(path);
  if (!bytes) return messages::failure{bytes.error()};
  auto imported = from_onnx(*bytes, external_data_of(path), path);
  if (!imported) return messages::failure{path.string() + ": " + imported.error()};
  return imported;
}

}  // namespace starling::optimizers
