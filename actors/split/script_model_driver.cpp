#include "actors/split/script_model_driver.hpp"

#include <numeric>

#include "actors/split/split_plan.hpp"
#include "actors/workloads/script/script_fingerprints.hpp"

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
  script_stage(std::shared_ptr<script_process> process, const nlohmann::json& built)
      : process_(std::move(process)), units_(built.at("units").get<std::vector<std::size_t>>()) {
    for (const auto& one : built.at("layout")) {
      layout_.push_back({one.at("name").get<std::string>(), size_,
                         one.at("shape").get<std::vector<std::size_t>>()});
      size_ += layout_.back().size();
    }
    if (size_ != std::reduce(units_.begin(), units_.end())) process_->refuse("its layout");
  }

  tensor reset() override { return checked(ask({{"do", "reset"}})); }
  void begin(messages::round_number /*round*/, bool evaluates, const tensor& parameters) override {
    evaluates_ = evaluates;
    ask({{"do", "pass"}, {"evaluates", evaluates}}, parameters);
  }
  tensor forward(const micro_batch& which, const tensor& inputs) override {
    return ask(about("forward", which), inputs).parameters;
  }
  loss_and_gradient loss(const micro_batch& which, const tensor& inputs) override {
    auto got = ask(about("loss", which), inputs);
    return {{figure_in(got.said, "loss"), figure_in(got.said, "accuracy")},
            std::move(got.parameters)};
  }
  tensor backward(const micro_batch& which, const tensor& gradient) override {
    return ask(about("backward", which), gradient).parameters;
  }
  double add_squares(double so_far) override {
    return std::isfinite(so_far) ? figure_in(ask({{"do", "squares"}, {"sum", so_far}}).said, "sum")
                                 : so_far;
  }
  void step(float factor) override { ask({{"do", "step"}, {"factor", factor}}); }
  tensor end() override { return evaluates_ ? tensor() : checked(ask({{"do", "trained"}})); }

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
            {"share", which.share},
            {"rows", std::vector(which.rows.begin(), which.rows.end())}};
  }
  script_process::answer ask(nlohmann::json question, const tensor& values = {}) {
    if (!values.empty()) question["parameters"] = values.size();
    return process_->ask(question, values.bytes());
  }
  tensor checked(script_process::answer got) {
    if (got.parameters.size() != size_) process_->refuse("its parameters");
    return std::move(got.parameters);
  }

  std::shared_ptr<script_process> process_;
  std::vector<std::size_t> units_;
  std::vector<optimizers::parameter_block> layout_;
  std::size_t size_ = 0;
  bool evaluates_ = false;
};

}  // namespace

script_model::script_model(const swarm_options& options, const std::vector<nlohmann::json>& places,
                           std::size_t threads, const std::shared_ptr<script_group>& group)
    : parts_(options.split.parts), examples_(micro_batch_size(work_of_stages(options))) {
  for (const auto& place : places)
    scripts_[{place.at("number").get<std::uint32_t>()}] =
        std::make_shared<script_process>(options.script, place, threads, group);
}

host_offer script_model::offer(bool timed) {
  const auto& [node, script] = *std::ranges::min_element(
      scripts_, {}, [this](const auto& one) { return one.first.value % parts_; });
  const auto got = script->ask({{"do", "profile"},
                                {"examples", examples_},
                                {"ends", node.value % parts_ == 0},
                                {"timed", timed}});
  const auto& said = got.said;
  fingerprints_ = fingerprints_in(said);
  const auto unit = [&](const char* name) {
    const auto numbers = said.at(name).get<std::array<std::uint64_t, 4>>();
    return optimizers::unit_profile{numbers[0], numbers[1], numbers[2], numbers[3]};
  };
  return {.model = {said.at("blocks"), said.at("activations"), unit("block"), unit("ends")},
          .held_out = said.at("held_out")};
}

made_stage script_model::make_stage(messages::node_id node, const optimizers::model_part& part) {
  const auto& script = scripts_.at(node);
  const auto got = script->ask({{"do", "build"},
                                {"first", part.first_block},
                                {"blocks", part.blocks},
                                {"ends", part.has_ends}});
  std::size_t offset = 0;
  for (const auto& file : got.said.at("files")) {
    const auto name = file.at("name").get<std::filesystem::path>();
    if (name != name.filename()) script->refuse("the names of files");
    offset += (files_[name] = got.bytes.substr(offset, file.at("size").get<std::size_t>())).size();
  }
  return {std::make_unique<script_stage>(script, got.said), got.said.at("train"),
          got.said.at("held_out")};
}

void script_model::finish() {
  for (const auto& entry : scripts_) entry.second->ask({{"do", "end"}});
  for (const auto& entry : scripts_) entry.second->await_exit();
}

}  // namespace starling::actors
