#include "actors/workloads/script/script_member_driver.hpp"

#include <cmath>
#include <utility>

#include "actors/workloads/process/process_answers.hpp"

namespace starling::actors {

nlohmann::json script_member::prepare(nlohmann::json question,
                                      const messages::tensor& parameters) const {
  if (auto state = std::exchange(state_to_restore_, {}))
    script_.supervisor->restore(std::move(state));
  if (!parameters.empty()) question["parameters"] = parameters.size();
  if (steps_) {
    question["private_steps"] = {{"count", steps_->per_round()},
                                 {"clip", steps_->clip()},
                                 {"rows", steps_->options().samples.value},
                                 {"sample_rate", steps_->options().sample_rate}};
  }
  return question;
}

optimizers::proposal script_member::propose(messages::round_number round) {
  optimizers::proposal out{.parameters = adopted_, .base = adopted_, .samples = {1}};
  last_fit_ = {};
  if (!script_.trains) return out;
  try {
    const auto question = prepare({{"do", "learn"}, {"round", round.value}}, adopted_);
    auto got = script_.supervisor->ask_for_round(question, adopted_.bytes(), steps_.get());
    const auto measured = measurement_in(got.said);
    if (!measured || got.parameters.size() != adopted_.size())
      script_.supervisor->process()->refuse("its parameters and examples");
    last_fit_ = *measured;
    out.parameters = std::move(got.parameters);
  } catch (const no_answer&) {
    out.withheld = true;
  }
  out.samples = last_fit_.examples;
  worked_ += out.samples;
  const double loss = last_fit_.value_of("loss");
  out.score = std::isfinite(loss) ? loss : 0;
  return out;
}

optimizers::measurement script_member::measure(const messages::tensor& model,
                                               messages::round_number round) const try {
  if (!script_.evaluates) return {};
  const auto question = prepare({{"do", "judge"}, {"round", round.value}}, model);
  auto measured = measurement_in(script_.supervisor->ask(question, model.bytes()).said);
  if (!measured) script_.supervisor->process()->refuse("its figures");
  return *std::move(measured);
} catch (const no_answer&) {
  return {};
}

bool script_member::exchange(optimizers::state& s) {
  s.exchange(adopted_.mutate());
  s.exchange(worked_);
  std::vector<std::byte> state;
  if (!s.reading())
    state = *(state_to_restore_ ? state_to_restore_
                                : script_.supervisor->save(prepare({{"do", "save"}}, {})));
  std::uint64_t size = state.size();
  s.exchange(size);
  if (s.reading() && size > s.left()) {
    s.refuse();
    return true;
  }
  state.resize(size);
  s.exchange(state);
  if (s.reading())
    state_to_restore_ =
        state.empty() ? nullptr : std::make_shared<const std::vector<std::byte>>(std::move(state));
  return true;
}

}  // namespace starling::actors
