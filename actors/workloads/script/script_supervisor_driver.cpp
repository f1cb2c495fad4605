#include "actors/workloads/script/script_supervisor_driver.hpp"

#include <chrono>
#include <fstream>
#include <iostream>
#include <iterator>
#include <utility>

#include "actors/core/spawn/actor_counts_driver.hpp"

namespace starling::actors {

namespace {

std::string script_source(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

nlohmann::json restore_request(const std::vector<std::byte>& state) {
  return {{"do", "restore"}, {"bytes", state.size()}};
}

}  // namespace

script_supervisor::script_supervisor(std::shared_ptr<script_process> first,
                                     std::shared_ptr<script_group> group, options how)
    : group_(std::move(group)),
      how_(std::move(how)),
      source_(script_source(how_.file)),
      policy_(how_.limits),
      process_(std::move(first)) {}

script_process::answer script_supervisor::ask(const nlohmann::json& question,
                                              std::span<const std::byte> payload,
                                              optimizers::private_steps* steps) {
  const std::scoped_lock turn(turn_);
  for (std::size_t attempt = 0;; ++attempt) {
    try {
      if (attempt > 0) replace_process();
      return process()->try_to_ask(question, payload, steps);
    } catch (const script_crash& crash) {
      admit_restart(crash, attempt);
    }
  }
}

script_process::answer script_supervisor::ask_for_round(const nlohmann::json& question,
                                                        std::span<const std::byte> payload,
                                                        optimizers::private_steps* steps) {
  const std::scoped_lock turn(turn_);
  auto got = ask(question, payload, steps);
  has_done_round_ = true;
  ++rounds_since_save_;
  return got;
}

script_supervisor::saved_state script_supervisor::save(const nlohmann::json& question) {
  const std::scoped_lock turn(turn_);
  const auto got = ask(question);
  const auto bytes = std::as_bytes(std::span(got.bytes));
  saved_ = std::make_shared<const std::vector<std::byte>>(bytes.begin(), bytes.end());
  rounds_since_save_ = 0;
  return saved_;
}

void script_supervisor::restore(saved_state state) {
  const std::scoped_lock turn(turn_);
  ask(restore_request(*state), *state);
  saved_ = std::move(state);
  rounds_since_save_ = 0;
}

std::shared_ptr<script_process> script_supervisor::process() const {
  const std::scoped_lock lock(mutex_);
  return process_;
}

script_supervisor::history script_supervisor::past() const {
  const std::scoped_lock lock(mutex_);
  return past_;
}

void script_supervisor::admit_restart(const script_crash& crash, std::size_t attempt) {
  // The window alone would repeat a request for ever if each attempt takes long enough.
  const bool is_allowed = has_done_round_ && attempt < how_.limits.restarts_max &&
                          policy_.crashed({}, std::chrono::steady_clock::now());
  if (!is_allowed) process()->give_up(crash);
  if (script_source(how_.file) != source_) {
    group_->on_warning(how_.file.filename().string() +
                       " has changed since the run began, so it is not restarted");
    process()->give_up(crash);
  }
  // A traceback may show data, so it goes to this host's log and not into the warning.
  if (crash.summary != crash.what()) std::cerr << std::string(crash.what()) + '\n';
  group_->on_warning(crash.summary + "; it is restarted " + what_is_restored());
  count_event(actor_kind::node, actor_event::restarted);
  const std::scoped_lock lock(mutex_);
  ++past_.restarts;
  past_.has_lost_state = past_.has_lost_state || rounds_since_save_ > 0;
}

void script_supervisor::replace_process() {
  process()->kill();  // first, because the next one needs its memory
  const auto next = how_.start_again();
  {
    const std::scoped_lock lock(mutex_);
    process_ = next;
  }
  if (saved_) next->try_to_ask(restore_request(*saved_), *saved_);
}

std::string script_supervisor::what_is_restored() const {
  if (rounds_since_save_ == 0) return "and has lost nothing";
  const auto rounds =
      std::to_string(rounds_since_save_) + (rounds_since_save_ == 1 ? " round" : " rounds");
  if (saved_) return "with the current model, and with its own state as it was " + rounds + " ago";
  return "with the current model, but its own state, such as the optimizer and the schedule, is "
         "lost; checkpoint.every would save it";
}

}  // namespace starling::actors
