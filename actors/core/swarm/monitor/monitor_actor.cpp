#include "actors/core/swarm/monitor/monitor_actor.hpp"

#include <cmath>
#include <exception>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/checkpoint/save_pace_driver.hpp"
#include "actors/core/device/device_queue_driver.hpp"
#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/core/link/batches_actor.hpp"
#include "actors/core/plan/handover.hpp"
#include "actors/core/plan/run_clock_actor.hpp"
#include "actors/core/reports/program_run.hpp"

namespace starling::actors {

namespace {

/// Calls the application's `listener` about a round. Where a handle could pause the run, the
/// members wait meanwhile if they are far ahead, or the handle would describe and change a distant
/// past.
void call_listener(const plan& run, std::uint64_t round, const std::function<void()>& listener) {
  constexpr std::uint64_t lead_max = 8;
  const auto& pause = run.live.pause;
  if (!pause || run.home || !run.agents.empty()) return listener();
  pause->wait();
  pause->throttle(
      run.live.gate->between_rounds([&](auto next) { return next.value > round + lead_max; }));
  listener();
  pause->throttle(false);
}

/// Waits for the device. What an adversary has claimed stays.
member_report with_figures(member_report report) {
  const auto judged = std::exchange(report.figures, nullptr)->await();
  if (std::isnan(report.loss)) report.loss = judged.loss;
  if (std::isnan(report.accuracy)) report.accuracy = judged.accuracy;
  return report;
}

}  // namespace

monitor_actor::monitor_actor(caf::actor_config& config, std::shared_ptr<const plan> shared,
                             round_callback on_round, refusal_callback on_refusal,
                             checkpoint_callback on_checkpoint,
                             std::shared_ptr<std::promise<run_result>> outcome,
                             std::shared_ptr<message_batches> batches,
                             std::function<void(host_message)> to_hosts)
    : monitor_handle::base(config),
      plan_(std::move(shared)),
      progress_(plan_, plan_->start),
      on_round_(std::move(on_round)),
      on_refusal_(std::move(on_refusal)),
      on_checkpoint_(std::move(on_checkpoint)),
      done_(std::move(outcome)),
      batches_(std::move(batches)),
      to_hosts_(std::move(to_hosts)) {}

/// What the program's callback or evaluator throws is thrown again where the run was begun.
void monitor_actor::on_exception(const std::exception_ptr& problem) {
  if (plan_->live.pause) plan_->live.pause->release();
  if (const auto waiting = std::exchange(done_, nullptr)) waiting->set_exception(problem);
}

monitor_actor::behavior_type monitor_actor::make_behavior() {
  return {
      [this](const member_report& r) {
        add(r, step_time(*plan_, clock()));
        release_held();
      },
      [this](const member_gone& m) {
        add_batch();
        publish(progress_.gone(m.member, m.why, step_time(*plan_, clock())));
      },
      [this](interrupt_run) {
        add_batch();
        is_interrupted_ = true;
        progress_.interrupt();
        publish({});
      },
      [this](const host_event& event) {
        add_batch();
        progress_.hear(event, step_time(*plan_, clock()));
        publish({});
      },
      [this](wake_up) {
        evaluations_due_.reset();  // a pause may have moved it
        add_batch();
        publish(progress_.wake(step_time(*plan_, clock())));
      },
  };
}

void monitor_actor::add(const member_report& report, messages::time_point now) {
  if (report.figures) {
    const auto complete = with_figures(report);
    return add_complete(complete, step_time(*plan_, clock()));
  }
  const auto& members = plan_->external;
  if (members && members->is_asynchronous()) {
    auto figures =
        report.model.empty() ? nullptr : members->take_expected(report.member, report.round);
    if (held_.hold(report, std::move(figures))) return;
  }
  add_complete(report, now);
}

void monitor_actor::release_held() {
  if (!plan_->external || !plan_->external->is_asynchronous()) return;
  const auto now = step_time(*plan_, clock());
  for (auto& [report, figures] : held_.release(now)) {
    if (progress_.over() || has_asked_for_final_figures_) return;
    if (const auto own =
            figures ? plan_->external->record(*figures, report.member) : std::nullopt) {
      report.loss = own->loss;
      report.accuracy = own->accuracy;
    }
    add_complete(report, now);
  }
  wake_at(held_.next_deadline(now), now);
  if (!start_figures_) return;
  if (!start_figures_->is_complete(now)) return wake_at(start_figures_->next_deadline(), now);
  plan_->external->record(*std::exchange(start_figures_, nullptr), {});
  for (const auto& report : before_start_figures_) {
    if (!progress_.over()) add_complete(report, now);
  }
  before_start_figures_ = {};
}

bool monitor_actor::has_final_figures() {
  const auto& members = plan_->external;
  if (!members || !members->is_asynchronous()) return true;
  if (!final_figures_) {
    const auto last = progress_.outcome();
    const auto round = last.best_round > 0 ? last.best_round : last.rounds;
    auto model = progress_.model_to_evaluate();
    if (model.empty() && last.succeeded()) model = last.model;
    progress_.choose_personal_models();
    final_figures_ = members->request_final_figures(*plan_, model, {round});
    has_asked_for_final_figures_ = true;
  }
  const auto now = step_time(*plan_, clock());
  for (const auto& batch : *final_figures_) {
    if (is_interrupted_ || batch->is_complete(now)) continue;
    wake_at(batch->next_deadline(), now);
    return false;
  }
  for (const auto& batch : *final_figures_) members->record(*batch, {});
  final_figures_.reset();
  return true;
}

void monitor_actor::agree_with_hosts(std::vector<round_report>& closed) {
  for (;;) {
    for (auto& message : progress_.settle(step_time(*plan_, clock()), closed))
      to_hosts_(std::move(message));
    if (progress_.model_to_evaluate().empty() || !has_final_figures()) return;
    progress_.evaluate_agreed_model(step_time(*plan_, clock()));
  }
}

void monitor_actor::wake_at(std::optional<messages::time_point> due, messages::time_point now) {
  if (due && std::exchange(evaluations_due_, due) != due)
    wake_after<monitor_handle>(*this, *plan_, *due - now);
}

void monitor_actor::add_complete(const member_report& report, messages::time_point now) {
  if (!start_figures_ && plan_->external && plan_->external->is_asynchronous() &&
      !plan_->evaluate && before_start_figures_.empty() && progress_.is_about_to_evaluate_start())
    start_figures_ = plan_->external->request_start_figures(*plan_);
  if (start_figures_) return before_start_figures_.push_back(report);
  if (on_refusal_ && !(report.refused.empty() && report.disputed.empty())) on_refusal_(report);
  if (plan_->live.pause && plan_->live.pause->abandoned() && !plan_->home) progress_.interrupt();
  publish(progress_.add(report, now));
}

void monitor_actor::add_batch() {
  if (!batches_) return;
  writing_in_batch_.emplace();
  for (auto& block : batches_->reports.take()) {
    batches_->reports.count_as_handled(block.size());
    for (auto& report : std::exchange(block, {}))
      add(std::move(report).unpack(), step_time(*plan_, clock()));
  }
  writing_in_batch_.reset();
  write_held_checkpoint();
  release_held();
}

void monitor_actor::write_checkpoints() {
  while (auto due = progress_.take_checkpoint()) {
    held_checkpoint_ = std::move(due);
    // The parts of a program wait for each.
    if (plan_->program || writing_in_batch_ < std::chrono::seconds(1)) write_held_checkpoint();
  }
  if (progress_.over()) write_held_checkpoint();
}

void monitor_actor::write_held_checkpoint() {
  const auto due = std::exchange(held_checkpoint_, nullptr);
  if (!due) return;
  const auto began = step_time(*plan_, clock());
  const auto write = [&] {
    const auto wall_began = plan_->pace ? plan_->pace->now() : began;
    on_checkpoint_(*due);
    if (plan_->pace) plan_->pace->count_write(wall_began);
  };
  if (on_checkpoint_) call_listener(*plan_, due->round.value, write);
  if (plan_->program) plan_->program->checkpoint_done(due->round);
  if (writing_in_batch_) *writing_in_batch_ += step_time(*plan_, clock()) - began;
}

void monitor_actor::exchange(archive& a, const checkpoint* from) {
  if (from != nullptr) {
    progress_.resume_snapshot(*from, a, step_time(*plan_, clock()));
  } else {
    a(progress_);
  }
  a(armed_);
}

void monitor_actor::publish(std::vector<round_report> closed) {
  if (to_hosts_) agree_with_hosts(closed);
  for (auto& round : closed) {
    if (const auto agreed = plan_->counters->run_id.load()) {
      round.run_id = *agreed;
    } else if (plan_->agreement) {
      round.run_id = run_id_of(plan_->agreement->settings, plan_->agreement->nonce);
    }
    if (on_round_) call_listener(*plan_, round.round, [&] { on_round_(round); });
  }
  write_checkpoints();
  if (progress_.over() && done_) {
    auto history = progress_.unfinished();
    const bool continues = history != nullptr;
    if (continues) plan_->live.gate->successor()->history = std::move(history);
    if (!continues && plan_->live.pause) plan_->live.pause->release();
    if (!continues && !has_final_figures()) return;
    done_->set_value(continues ? run_result() : progress_.result(step_time(*plan_, clock())));
    done_.reset();
  }
  const auto next = progress_.next_deadline();
  if (!next) return;
  const auto now = step_time(*plan_, clock());
  const auto due = *next + time_paused(*plan_);
  if (std::exchange(armed_, due) != due) wake_after<monitor_handle>(*this, *plan_, *next - now);
}

}  // namespace starling::actors
