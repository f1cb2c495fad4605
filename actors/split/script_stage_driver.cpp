#include "actors/split/script_stage_driver.hpp"

#include <numeric>

#include "actors/split/spilled_parameters_driver.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"

namespace starling::actors {
namespace {

using messages::tensor;
using optimizers::micro_batch;

/// JSON has null for what is not finite.
double figure_in(const nlohmann::json& said, const char* name) {
  return said.at(name).is_number() ? said.at(name).get<double>()
                                   : std::numeric_limits<double>::quiet_NaN();
}

class script_stage final : public optimizers::stage_model {
 public:
  script_stage(std::shared_ptr<script_process> process, const nlohmann::json& built,
               const script_stage_options& how)
      : process_(std::move(process)), units_(built.at("units").get<std::vector<std::size_t>>()) {
    for (const auto& one : built.at("layout")) {
      layout_.push_back({one.at("name").get<std::string>(), size_,
                         one.at("shape").get<std::vector<std::size_t>>()});
      size_ += layout_.back().size();
    }
    if (size_ != std::reduce(units_.begin(), units_.end())) process_->refuse("its layout");
    if (how.spills && size_ > 0) spilled_ = spilled_parameters::open();
    if (how.start.empty()) return;
    start_.emplace(optimizers::stored_model::of_present_parts(how.start));
    for (const auto& block : layout_) read_start(block);  // so that a misfit is rejected at once
  }

  tensor reset() override {
    ask({{"do", "reset"}});
    in_script_ = {};
    if (!start_) return fetch();
    return gather(layout_.size(), [this](std::size_t i) { return read_start(layout_[i]); });
  }
  void begin(messages::round_number round, bool evaluates, const tensor& parameters) override {
    evaluates_ = evaluates;
    if (spilled_) spilled_->begin_pass(parameters, round, evaluates);
    const bool is_there = spilled_ && parameters == in_script_;
    in_script_ = spilled_ && evaluates ? parameters : tensor();
    ask({{"do", "pass"}, {"evaluates", evaluates}}, is_there ? tensor() : with_frozen(parameters));
  }
  tensor forward(const micro_batch& which, const tensor& inputs) override {
    auto question = about("forward", which);
    if (which.number == 0)
      question["step_rows"] = std::vector(which.step_rows.begin(), which.step_rows.end());
    return ask(std::move(question), inputs).parameters;
  }
  loss_and_gradient loss(const micro_batch& which, const tensor& inputs) override {
    auto got = ask(about("loss", which), inputs);
    if (which.generates) {
      needs_token_ = got.said.value("goes_on", false);
      return {};
    }
    return {{figure_in(got.said, "loss"), figure_in(got.said, "accuracy")},
            std::move(got.parameters),
            figure_in(got.said, "weight")};
  }
  tensor backward(const micro_batch& which, const tensor& gradient) override {
    return ask(about("backward", which), gradient).parameters;
  }
  double add_squares(double so_far) override {
    return std::isfinite(so_far) ? figure_in(ask({{"do", "squares"}, {"sum", so_far}}).said, "sum")
                                 : so_far;
  }
  void step(float factor) override { ask({{"do", "step"}, {"factor", factor}}); }
  tensor end() override { return evaluates_ ? tensor() : fetch(); }

  void begin_text(const optimizers::text_request& request) override {
    ask({{"do", "prompt"},
         {"tokens", request.tokens},
         {"temperature", request.temperature},
         {"seed", request.seed}});
    needs_token_ = true;
  }
  [[nodiscard]] bool needs_token() const override { return needs_token_; }
  std::string text() override { return ask({{"do", "text"}}).bytes; }

  void visit(const tensor& trained, std::size_t first, std::size_t count,
             const std::function<void(std::span<const float>)>& use) const override {
    if (!spilled_) return stage_model::visit(trained, first, count, use);
    std::vector<float> piece;
    for (std::size_t at = 0; at < count; at += piece.size()) {
      piece.resize(std::min(count - at, std::size_t{1} << 20U));
      spilled_->read(trained, first + at, piece);
      use(piece);
    }
  }
  tensor keep(tensor values) override {
    return spilled_ ? spilled_->add(1, [&](std::size_t) { return values; }) : values;
  }
  void forget_before(messages::round_number round) override {
    if (spilled_) spilled_->forget_before(round);
  }
  [[nodiscard]] tensor with_frozen(tensor trained) const override {
    if (!spilled_) return trained;
    auto values = tensor::uninitialised(size_);
    spilled_->read(trained, 0, values.mutate());
    return values;
  }

  [[nodiscard]] std::vector<std::size_t> units() const override { return units_; }
  [[nodiscard]] std::vector<optimizers::parameter_block> layout() const override { return layout_; }

  void exchange(std::size_t unit, optimizers::state& saved) override {
    if (!saved.reading()) {
      const auto got = ask({{"do", "save"}, {"unit", unit}});
      return saved.write(std::as_bytes(std::span(got.bytes)));
    }
    std::vector<std::byte> bytes(saved.left());
    saved.exchange(bytes);
    if (!saved.broken())
      process_->ask({{"do", "restore"}, {"unit", unit}, {"bytes", bytes.size()}}, bytes);
  }

 private:
  static nlohmann::json about(const char* what, const micro_batch& which) {
    return {{"do", what},
            {"seed", which.seed},
            {"generates", which.generates},
            {"rows", std::vector(which.rows.begin(), which.rows.end())}};
  }
  script_process::answer ask(nlohmann::json question, const tensor& values = {}) {
    if (!values.empty()) question["parameters"] = values.size();
    return process_->ask(question, values.bytes());
  }
  tensor read_start(const optimizers::parameter_block& block) const {
    auto values = tensor::uninitialised(block.size());
    start_.value().read(block, values.mutate());
    return values;
  }

  /// The parameters, or their handle, from so many pieces.
  tensor gather(std::size_t count, const std::function<tensor(std::size_t)>& piece) {
    if (spilled_) return spilled_->add(count, piece);
    auto all = tensor::uninitialised(size_);
    for (std::size_t i = 0, at = 0; i < count; ++i) {
      const auto values = piece(i);
      std::ranges::copy(values.values(), all.mutate().subspan(at).begin());
      at += values.size();
    }
    return all;
  }

  tensor fetch() {
    auto all = gather(units_.size(), [this](std::size_t unit) {
      auto got = ask({{"do", "trained"}, {"unit", unit}});
      if (got.parameters.size() != units_[unit]) process_->refuse("its parameters");
      return std::move(got.parameters);
    });
    if (spilled_) in_script_ = all;
    return all;
  }

  std::shared_ptr<script_process> process_;
  std::vector<std::size_t> units_;
  std::vector<optimizers::parameter_block> layout_;
  std::size_t size_ = 0;
  std::optional<optimizers::stored_model> start_;
  std::unique_ptr<spilled_parameters> spilled_;  ///< Null: they are in memory.
  tensor in_script_;  ///< The handle of what the script holds, if it has one.
  bool evaluates_ = false;
  bool needs_token_ = false;
};

}  // namespace

std::unique_ptr<optimizers::stage_model> make_script_stage(std::shared_ptr<script_process> process,
                                                           const nlohmann::json& built,
                                                           const script_stage_options& how) {
  return std::make_unique<script_stage>(std::move(process), built, how);
}

}  // namespace starling::actors
