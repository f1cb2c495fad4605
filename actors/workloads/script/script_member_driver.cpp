#include "actors/workloads/script/script_member_driver.hpp"

#include <cmath>
#include <utility>

#include "actors/workloads/process/process_answers.hpp"

namespace starling::actors {

script_process::answer script_member::ask(nlohmann::json question,
                                          const messages::tensor& parameters) const {
  if (const auto state = std::exchange(state_to_restore_, {}); !state.empty())
    script_.process->ask({{"do", "restore"}, {"bytes", state.size()}}, state);
  if (!parameters.empty()) question["parameters"] = parameters.size();
  if (steps_) {
    question["private_steps"] = {{"count", steps_->per_round()},
                                 {"clip", steps_->clip()},
                                 {"rows", steps_->options().samples.value},
                                 {"sample_rate", steps_->options().sample_rate}};
  }
  return script_.process->ask(question, parameters.bytes(), steps_.get());
}

optimizers::proposal script_member::propose(messages::round_number round) {
  optimizers::proposal out{.parameters = adopted_, .base = adopted_, .samples = {1}};
  last_fit_ = {};
  if (!script_.trains) return out;
  try {
    auto got = ask({{"do", "learn"}, {"round", round.value}}, adopted_);
    const auto measured = measurement_in(got.said);
    if (!measured || got.parameters.size() != adopted_.size())
      script_.process->refuse("its parameters and examples");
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
  auto measured = measurement_in(ask({{"do", "judge"}, {"round", round.value}}, model).said);
  if (!measured) script_.process->refuse("its figures");
  return *std::move(measured);
} catch (const no_answer&) {
  return {};
}

bool script_member::exchange(optimizers::state& s) {
  s.exchange(adopted_.mutate());
  s.exchange(worked_);
  auto state = state_to_restore_;
  if (!s.reading() && state.empty()) {
    const auto got = ask({{"do", "save"}}, {});
    const auto bytes = std::as_bytes(std::span(got.bytes));
    state.assign(bytes.begin(), bytes.end());
  }
  std::uint64_t size = state.size();
  s.exchange(size);
  if (s.reading() && size > s.left()) {
    s.refuse();
    return true;
  }
  state.resize(size);
  s.exchange(state);
  if (s.reading()) state_to_restore_ = std::move(state);
  return true;
}

}  // namespace starling::actors
