#include "actors/workloads/process/process_member_driver.hpp"

#include <atomic>
#include <cmath>
#include <utility>
#include <vector>

#include "actors/workloads/process/process_answers.hpp"
#include "actors/workloads/process/process_link_driver.hpp"

namespace starling::actors {

process_member::process_member(const starling::strategy::process& how, const process_place& where)
    : with_(std::make_unique<process_link>(
          how.command, process_link::options{how.command.front(), how.answer_within})) {
  with_->send(
      {{"do", "begin"}, {"node", where.node.value}, {"nodes", where.nodes}, {"seed", where.seed}});
  const auto said = with_->receive();
  adopted_ = with_->parameters_after(said);
  if (adopted_.empty()) with_->refuse("\"parameters\", and the numbers themselves");
  saves_ = said.contains("saves") && said["saves"] == true;
  if (!said.contains("layout")) return;
  layout_ = layout_in_answer(said["layout"], adopted_.size());
  if (layout_.empty())
    with_->refuse(
        "\"layout\", a list of objects with a \"name\" and a positive \"size\", whose sizes add up "
        "to " +
        std::to_string(adopted_.size()));
}

process_member::~process_member() = default;

optimizers::proposal process_member::propose(messages::round_number round) {
  with_->send({{"do", "learn"}, {"round", round.value}, {"parameters", adopted_.size()}},
              adopted_.bytes());
  const auto said = with_->receive();
  auto trained = with_->parameters_after(said);
  if (trained.size() != adopted_.size()) {
    with_->refuse(std::to_string(adopted_.size()) + " parameters, as it was given");
  }
  const auto measured = measurement_in(said);
  if (!measured) with_->refuse("\"examples\", how many it has learned from");
  last_fit_ = *measured;
  worked_ += last_fit_.examples;
  const double loss = last_fit_.value_of("loss");
  return {.parameters = std::move(trained),
          .base = adopted_,
          .samples = last_fit_.examples,
          .score = std::isfinite(loss) ? loss : 0};
}

void process_member::adopt(const messages::combination& heard, messages::round_number /*round*/) {
  adopted_ = heard.parameters;
}

optimizers::measurement process_member::measure(const messages::tensor& model,
                                                messages::round_number /*round*/) const {
  with_->send({{"do", "judge"}, {"parameters", model.size()}}, model.bytes());
  auto said = with_->receive();
  with_->parameters_after(said);
  said.emplace("examples", 1);
  auto measured = measurement_in(said);
  if (!measured) with_->refuse("\"examples\", how many it has evaluated on, and valid \"sums\"");
  return *std::move(measured);
}

bool process_member::exchange(optimizers::state& s) {
  s.exchange(adopted_.mutate());
  s.exchange(worked_);
  std::uint8_t saved = saves_ ? 1 : 0;
  s.exchange(saved);
  if (saved == 0) return true;
  if (!s.reading()) with_->send({{"do", "save"}});
  const auto text = s.reading() ? std::string() : with_->bytes_after(with_->receive());
  const auto bytes = std::as_bytes(std::span(text));
  std::vector<std::byte> state(bytes.begin(), bytes.end());
  std::uint64_t size = state.size();
  s.exchange(size);
  if (s.reading() && (size > s.left() || !saves_)) {
    s.refuse();  // cut, or of another program
    return true;
  }
  state.resize(size);
  s.exchange(state);
  if (!s.reading()) return true;
  with_->send({{"do", "restore"}, {"bytes", state.size()}}, state);
  with_->receive();
  return true;
}

optimizers::strategy_factory warning_of_unsaved_state(
    optimizers::strategy_factory strategies, std::function<void(const std::string&)> warn) {
  return [strategies = std::move(strategies), warn = std::move(warn),
          warned = std::make_shared<std::atomic<bool>>(false)](messages::node_id node) {
    auto made = strategies(node);
    const auto* member = dynamic_cast<const process_member*>(made.get());
    if (member != nullptr && !member->saves() && !warned->exchange(true)) {
      warn(
          "the program of strategy.command does not answer \"begin\" with \"saves\": true, so "
          "checkpoints hold its parameters only: a resumed run loses whatever else it keeps, such "
          "as optimizer state and its position in the data (see docs/guides/own-process.md)");
    }
    return made;
  };
}

}  // namespace starling::actors
