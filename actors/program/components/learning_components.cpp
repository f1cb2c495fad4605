#include <algorithm>
#include <cmath>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "actors/program/components/bundled_components.hpp"
#include "actors/program/roles/roles.hpp"
#include "actors/program/roles/saved_values.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "aggregation/robust/claim_bounds.hpp"
#include "messages/compression/compress.hpp"
#include "optimizers/core/models/mlp.hpp"

namespace starling::programs {

namespace {

class library_model final : public model_component {
 public:
  library_model(std::shared_ptr<const optimizers::model> model, const component_context& context)
      : model_(std::move(model)), parameters_(model_->dimension()) {
    messages::random_source random(messages::substream(context.seed, "initial parameters"));
    model_->initialise(parameters_, random);
  }

  /// A row takes `bytes` while the model computes; calls whose rows need over `limit` are rejected.
  void limit_rows(double bytes, double limit) { rows_max_ = limit / bytes; }

  [[nodiscard]] std::size_t features() const override { return model_->features(); }
  [[nodiscard]] std::span<const float> parameters() const override { return parameters_; }
  void load(std::span<const float> replacement) override {
    std::ranges::copy(replacement, parameters_.begin());
  }
  std::vector<float> forward(const optimizers::batch& examples) override {
    const auto* predictor = dynamic_cast<const optimizers::predictor*>(model_.get());
    if (predictor == nullptr) throw std::runtime_error("the model makes no predictions");
    auto outputs = predictor->probabilities(parameters_, checked(examples));
    return outputs.empty() ? predictor->predict(parameters_, examples) : outputs;
  }
  double backward(const optimizers::batch& examples, std::span<float> gradient) override {
    return model_->gradient(parameters_, checked(examples), gradient);
  }
  optimizers::evaluation loss(const optimizers::batch& examples) override {
    return model_->evaluate(parameters_, checked(examples));
  }
  bool exchange(optimizers::state& saved) override {
    saved.exchange(parameters_);
    return true;
  }

 private:
  [[nodiscard]] optimizers::batch checked(const optimizers::batch& examples) const {
    if (static_cast<double>(examples.size()) > rows_max_) {
      throw std::runtime_error("so many rows take more memory than the policy allows");
    }
    return examples;
  }

  std::shared_ptr<const optimizers::model> model_;
  std::vector<float> parameters_;
  double rows_max_ = HUGE_VAL;
};

std::unique_ptr<component> make_mlp_component(const component_context& context) {
  std::vector<std::size_t> layers;
  double dimension = 0;
  double units = 0;
  std::istringstream text(context.text("layers"));
  for (std::string size; std::getline(text, size, ',');) {
    layers.push_back(component_context{.settings = {{"layers", size}}}.integer("layers"));
    const auto width = static_cast<double>(layers.back());
    if (layers.size() > 1)
      dimension += (static_cast<double>(layers[layers.size() - 2]) + 1) * width;
    units += width;
  }
  if (layers.size() < 2 || layers.size() > 64 || std::ranges::count(layers, 0U) > 0) {
    throw std::invalid_argument("layers are 2 to 64 sizes from 1, such as 4,16,3");
  }
  if (dimension > value_numbers_max || 24 * dimension > context.memory_bytes_max) {
    throw std::invalid_argument("the layers take more memory than the policy allows");
  }
  const auto& activation = context.text("activation");
  if (activation != "relu" && activation != "tanh") {
    throw std::invalid_argument("the activation is relu or tanh");
  }
  const auto hidden = activation == "relu" ? model::activation::relu : model::activation::tanh;
  const auto loss =
      layers.back() == 1 ? optimizers::loss_kind::squared : optimizers::loss_kind::cross_entropy;
  auto made = std::make_unique<library_model>(
      std::make_shared<optimizers::mlp>(std::move(layers), hidden, loss), context);
  made->limit_rows(12 * units, context.memory_bytes_max / 2);
  return made;
}

/// Holds contributions of real numbers until they are combined.
class collecting_aggregator : public aggregator_component {
 public:
  explicit collecting_aggregator(const component_context& context)
      : bytes_max_(context.memory_bytes_max) {}

  void contribute(const tensor& contribution, double samples) override {
    if (contribution.whole || contribution.size() == 0) {
      throw std::runtime_error("an aggregator takes float32 or float64 numbers");
    }
    if (!held_.empty() &&
        (held_[0].shape != contribution.shape || held_[0].element() != contribution.element())) {
      throw std::runtime_error("the contributions differ in type or shape");
    }
    const auto count = static_cast<double>(held_.size() + 1);
    if (count * (3 * memory_bytes(contribution) + 8 * count) > bytes_max_) {
      throw std::runtime_error("the contributions take more memory than the policy allows");
    }
    held_.push_back(contribution);
    samples_.push_back(samples);
  }
  tensor combine() override {
    const auto held = std::exchange(held_, {});
    const auto samples = std::exchange(samples_, {});
    if (held.empty()) throw std::runtime_error("there is no contribution");
    return make_tensor(held[0].element(), held[0].shape, reduce(held, samples));
  }
  [[nodiscard]] double operations(const component_call& request) const override {
    const auto count = static_cast<double>(held_.size());
    const bool combines = request.is("Combine") && !held_.empty();
    return combines ? count * count * static_cast<double>(held_[0].size()) : 0;
  }
  bool exchange(optimizers::state& saved) override {
    exchange_values(saved, held_, samples_);
    const auto is_alike = [this](const tensor& x) { return x.size() == held_[0].size(); };
    return held_.size() == samples_.size() && std::ranges::all_of(held_, is_alike);
  }

 private:
  virtual std::vector<double> reduce(const std::vector<tensor>& held,
                                     const std::vector<double>& samples) = 0;

  double bytes_max_;
  std::vector<tensor> held_;
  std::vector<double> samples_;
};

/// Adds in float64, in the order of the contributions, without weights.
class sum_aggregator final : public collecting_aggregator {
 public:
  static constexpr const char* type_name = "sum";
  using collecting_aggregator::collecting_aggregator;

 private:
  std::vector<double> reduce(const std::vector<tensor>& held,
                             const std::vector<double>& /*samples*/) override {
    auto total = values_of(held[0]);
    for (std::size_t i = 1; i < held.size(); ++i) {
      std::ranges::transform(total, values_of(held[i]), total.begin(), std::plus<>());
    }
    return total;
  }
};

/// An aggregation rule, with the sample counts as weights.
class rule_aggregator final : public collecting_aggregator {
 public:
  rule_aggregator(const std::string& name, const component_context& context)
      : collecting_aggregator(context),
        byzantine_(context.integer("byzantine")),
        seed_(context.seed) {
    if (byzantine_ > INT32_MAX) throw std::invalid_argument("byzantine is too large");
    const auto options = aggregation::rule_options_by_name(name, byzantine_);
    if (!options) throw std::invalid_argument(options.error());
    auto made = aggregation::make_rule(*options);
    if (!made) throw std::invalid_argument(made.error());
    rule_ = std::move(*made);
    if (rule_->needs_trusted() || rule_->chooses_by_score()) {
      throw std::invalid_argument(
          "the rule needs a trusted update or scores; programs have neither");
    }
  }

  bool exchange(optimizers::state& saved) override {
    auto carried = rule_->memory();
    if (!carried || !collecting_aggregator::exchange(saved)) return false;
    carried->resize(exchange_count(saved, carried->size()));
    saved.exchange(*carried);
    exchange_values(saved, rounds_, previous_);
    return !saved.reading() || rule_->recall(*carried);
  }

 private:
  std::vector<double> reduce(const std::vector<tensor>& held,
                             const std::vector<double>& samples) override {
    if (held[0].element() != element::float32) {
      throw std::runtime_error("aggregation rules compute in float32; cast the value, or use sum");
    }
    if (const auto illegal = aggregation::refuse_illegal(*rule_, held.size(), byzantine_)) {
      throw std::runtime_error(*illegal);
    }
    std::vector<messages::contribution> contributions;
    for (std::size_t i = 0; i < held.size(); ++i) {
      const double weight = std::min(samples[i], 0x1p53);
      contributions.push_back({{static_cast<std::uint32_t>(i)},
                               messages::tensor(std::span<const float>(held[i].numbers)),
                               {static_cast<std::uint64_t>(weight)},
                               weight});
    }
    if (byzantine_ > 0) aggregation::bound_claims(contributions, byzantine_, true);
    aggregation::round_context round{.byzantine = byzantine_,
                                     .seed = messages::substream(seed_, "combine", rounds_++)};
    if (previous_.size() == held[0].size()) {
      round.origin = messages::tensor(std::span<const float>(previous_));
    }
    const auto combined = rule_->combine(contributions, round);
    if (!combined) {
      throw std::runtime_error(
          combined.error() == aggregation::rule_error::too_few_contributions
              ? std::string("too few contributions are finite and have samples")
              : std::string(aggregation::to_string(combined.error())));
    }
    previous_.assign(combined->parameters.values().begin(), combined->parameters.values().end());
    return {previous_.begin(), previous_.end()};
  }

  std::size_t byzantine_;
  std::uint64_t seed_;
  std::unique_ptr<aggregation::rule> rule_;
  std::uint64_t rounds_ = 0;
  std::vector<float> previous_;  ///< The last result, from which some rules measure changes.
};

/// A compression chain. `train` sets the base of the step `delta`.
class compression_codec final : public codec_component {
 public:
  static constexpr const char* type_name = "compression";
  static std::vector<component_setting> settings() {
    return {{.name = "chain", .from_program = true}};
  }

  explicit compression_codec(const component_context& context) : seed_(context.seed) {
    const auto parsed = messages::parse_chain(context.text("chain"));
    if (!parsed) throw std::invalid_argument(parsed.error());
    chain_ = *parsed;
  }

  void train(std::span<const float> sample) override { base_.assign(sample.begin(), sample.end()); }
  std::vector<std::byte> encode(std::span<const float> numbers) override {
    const auto base = delta_base();
    auto bytes = messages::compress(
        messages::tensor(numbers), chain_,
        {messages::substream(seed_, "encode", encoded_++), base ? &*base : nullptr});
    if (!bytes) throw std::runtime_error("cannot encode: " + std::string(to_string(bytes.error())));
    return std::move(*bytes);
  }
  std::vector<float> decode(std::span<const std::byte> bytes, std::size_t count) override {
    const auto base = delta_base();
    const auto decoded =
        messages::decompress(bytes, {.elements_max = count}, base ? &*base : nullptr);
    if (!decoded)
      throw std::runtime_error("cannot decode: " + std::string(to_string(decoded.error())));
    if (decoded->size() != count || decoded->precision() != messages::precision::float32) {
      throw std::runtime_error("the bytes do not hold " + std::to_string(count) + " float32");
    }
    return {decoded->values().begin(), decoded->values().end()};
  }
  bool exchange(optimizers::state& saved) override {
    exchange_values(saved, encoded_, base_);
    return true;
  }

 private:
  [[nodiscard]] std::optional<messages::compression_base> delta_base() const {
    if (!chain_.delta || base_.empty()) return std::nullopt;
    return messages::compression_base(messages::tensor(std::span<const float>(base_)));
  }

  messages::compression_chain chain_;
  std::uint64_t seed_;
  std::uint64_t encoded_ = 0;
  std::vector<float> base_;
};

}  // namespace

component_type model_component_type(std::string name,
                                    std::shared_ptr<const optimizers::model> model) {
  if (!model) throw std::invalid_argument("the component '" + name + "' needs a model");
  auto make = [shared = std::move(model)](const component_context& context) {
    return std::make_unique<library_model>(shared, context);
  };
  return {std::move(name), role::model, {}, std::move(make)};
}

void add_learning_components(std::vector<component_type>& all) {
  using type = component_setting::type;
  all.push_back({"mlp",
                 role::model,
                 {{"layers", type::text, {}, true}, {"activation", type::text, "relu", true}},
                 make_mlp_component});
  all.push_back(component_type_of<sum_aggregator>());
  for (const auto& name : aggregation::rule_names()) {
    const auto make = [name](const component_context& context) {
      return std::make_unique<rule_aggregator>(name, context);
    };
    all.push_back({name, role::aggregator, {{"byzantine", type::integer, "0", true}}, make});
  }
  all.push_back(component_type_of<compression_codec>());
}

}  // namespace starling::programs
