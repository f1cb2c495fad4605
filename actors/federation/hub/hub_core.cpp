#include "actors/federation/hub/hub_core.hpp"

#include <algorithm>

#include "messages/assertion.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"

namespace starling::actors::federation {

using hub_outcome = hub_effects::answer::outcome;
using hub_level = hub_effects::log::level;

hub_core::hub_core(hub_folder stored)
    : key_(std::move(stored.key)),
      authority_(std::move(stored.authority)),
      spending_(stored.spending) {
  queue_.runs = std::move(stored.active);
  queue_.offers = std::move(stored.offers);
  for (auto& run : queue_.runs) {
    run.disturbed = true;
    run.statuses.clear();
    run.order.resumes = std::max<std::int64_t>(run.order.resumes, 0);
  }
}

std::vector<hub_effect> hub_core::step(hub_event event, wall_time now) {
  const bool is_reply = std::holds_alternative<hub_events::runs_stored>(event);
  STARLING_ASSERT(std::exchange(storing_, false) == is_reply,
                  "a store of runs is not answered at once");
  now_ = now;
  const auto* heard = std::get_if<hub_events::message_heard>(&event);
  const auto what = heard != nullptr ? "a message of " + site_at(heard->session) : "a connection";
  if (const auto why = rejection_by([&] { std::visit([this](auto& one) { on(one); }, event); });
      !why.empty()) {
    if (std::exchange(owes_answer_, false)) {
      out_.emplace_back(hub_effects::answer{hub_outcome::invalid, why});
    } else {
      ++rejected_;
      warn(what + " is rejected: " + why);
    }
  }
  if (!is_reply) commit();
  return std::exchange(out_, {});
}

std::string hub_core::site_at(std::uint64_t number) const {
  const auto found =
      std::ranges::find_if(sessions_, [&](const auto& one) { return one.second.number == number; });
  return found == sessions_.end() ? "" : found->first;
}

void hub_core::tell(const std::string& site, hub_message message) {
  if (sessions_.contains(site))
    out_.emplace_back(hub_effects::tell{sessions_.at(site).number, std::move(message)});
}

void hub_core::warn(std::string text) {
  out_.emplace_back(hub_effects::log{hub_level::warning, std::move(text)});
}

void hub_core::drop(const std::string& site, const std::string& why) {
  out_.emplace_back(hub_effects::disconnect{sessions_.at(site).number, why});
  sessions_.erase(site);
  queue_.disconnect(site);
  warn("site " + site + " is disconnected: " + why);
}

void hub_core::on(const hub_events::site_joined& joined) {
  const auto site = roster_.name_of(joined.peer, "site");
  if (site.empty())
    out_.emplace_back(
        hub_effects::disconnect{joined.session, "this key is not a site of the roster"});
  require(!site.empty(), joined.peer + " is not a site of the roster");
  if (sessions_.contains(site)) drop(site, "another process has connected with its key");
  sessions_[site] = {joined.session, joined.peer};
  out_.emplace_back(hub_effects::log{hub_level::info, "site " + site + " is connected"});
  tell(site, roster_message{roster_.documents()});
  for (auto& message : spending_.messages()) tell(site, std::move(message));
  welcome_message welcome{{}, joined.worker_invitation, protocol_version};
  if (queue_.offers.contains(joined.peer))
    welcome.record_head = queue_.offers.at(joined.peer).record_head;
  for (const auto& run : queue_.runs) {
    if (run.involves(site)) welcome.active.push_back(run.order.id);
  }
  tell(site, std::move(welcome));
  for (const auto& run : queue_.runs) {
    if (!run.changed && run.involves(site)) tell(site, run.order);
  }
}

void hub_core::on(const hub_events::site_left& left) {
  if (const auto site = site_at(left.session); !site.empty()) drop(site, left.why);
}

void hub_core::on(hub_events::roster_changed& changed) {
  roster_ = std::move(changed.members);
  out_.emplace_back(hub_effects::log{hub_level::info,
                                     "roster " + std::to_string(roster_.version) + " is in force"});
  for (const auto& [name, site] : std::map(sessions_)) {
    roster_.has(name, site.peer, "site") ? tell(name, roster_message{roster_.documents()})
                                         : drop(name, "it has been removed");
  }
  for (const auto& entry : roster_.members) {
    if (entry.second.role == "removed") out_.emplace_back(hub_effects::ban{entry.second.peer});
  }
  queue_.apply(roster_);
}

void hub_core::on(const hub_events::plans_submitted& submitted) {
  if (queue_.runs.size() + submitted.plans.size() > active_runs_max)
    return void(out_.emplace_back(
        hub_effects::answer{hub_outcome::queue_full, "at most 1,000 runs can wait or run"}));
  owes_answer_ = true;
  std::list<run_record> added;
  names ids;
  for (const auto& document : submitted.plans) {
    auto plan = run_plan::read(document);
    require(plan.federation == authority_, "the plan is for another federation");
    plan.require_members(roster_, plan.sites);
    if (!plan.project.empty()) {
      const auto until = roster_.require_project(plan.project, plan.researcher).until;
      require(!has_passed(until, now_), "the project " + plan.project + " has ended on " + until);
    }
    if (std::ranges::count(ids, plan.id) > 0 || queue_.find(plan.id) != nullptr) continue;
    auto& run = added.emplace_back();
    run.order.id = ids.emplace_back(plan.id);
    run.order.plan = document;
    run.order.resumes = 0;
    run.news.push_back({"submitted by " + plan.researcher + " to " + messages::listed(plan.sites)});
    run.plan = std::move(plan);
    run.change_tags(submitted.tags, {});
    run.changed = true;
  }
  unacknowledged_ = std::move(ids);
  queue_.runs.splice(queue_.runs.end(), added);
}

void hub_core::stop(run_record& run, const std::string& why) {
  run.order.stop =
      signed_json("stop 1", {{"plan", run.order.id}, {"resumes", run.order.resumes}}, *key_);
  run.enter(run_state::stopped, why);
}

void hub_core::on(hub_events::run_commanded& command) {
  auto* run = queue_.find(command.stored.order.id);
  if (command.what == hub_events::run_commanded::action::erase) return erase(command);
  if (command.what == hub_events::run_commanded::action::tag) {
    owes_answer_ = true;
    (run != nullptr ? *run : command.stored).change_tags(command.added, command.removed);
    if (run == nullptr) queue_.runs.push_back(std::move(command.stored));
    return;
  }
  const auto& order = (run != nullptr ? *run : command.stored).order;
  const bool stops = command.what == hub_events::run_commanded::action::stop;
  if (stops != order.is_active() || order.state == run_state::finished) {
    out_.emplace_back(hub_effects::answer{hub_outcome::wrong_state,
                                          std::string(stops ? "cannot stop" : "cannot resume") +
                                              " a run whose state is " + to_string(order.state)});
    return;
  }
  owes_answer_ = true;
  require(stops || queue_.runs.size() < active_runs_max, "at most 1,000 runs can wait or run");
  if (run == nullptr) run = &queue_.runs.emplace_back(std::move(command.stored));
  const auto who = command.by.empty() ? "the operator" : command.by;
  if (stops) return stop(*run, "by " + who);
  run->order.resumes = std::max<std::int64_t>(run->order.resumes, 0) + 1;
  run->enter(run_state::waiting, "resumed by " + who);
  run->statuses.clear();  // each site says again what it has
  queue_.apply(roster_);
}

void hub_core::commit() {
  constexpr std::size_t log_lines_max = 2000;
  queue_.step(now_);
  hub_effects::store_runs changed;
  for (auto& run : queue_.runs) {
    for (auto& line : std::exchange(run.news, {})) {
      out_.emplace_back(hub_effects::log{line.is_warning ? hub_level::warning : hub_level::info,
                                         "run " + short_id(run.order.id) + ": " + line.text,
                                         run.order.id});
      if (run.log.size() == log_lines_max) run.log.erase(run.log.begin());
      run.log.emplace_back(now_, std::move(line.text));
    }
    if (run.submitted == 0) run.submitted = now_;
    if (run.changed) changed.runs.push_back(&run);
  }
  storing_ = !changed.runs.empty();
  if (storing_) {
    out_.emplace_back(std::move(changed));
  } else if (std::exchange(owes_answer_, false)) {
    out_.emplace_back(hub_effects::answer{});
  }
}

void hub_core::on(const hub_events::runs_stored& stored) {
  const auto submitted = std::exchange(unacknowledged_, {});
  if (std::exchange(owes_answer_, false))
    out_.emplace_back(hub_effects::answer{
        stored.problem.empty() ? hub_outcome::done : hub_outcome::not_stored, stored.problem});
  if (std::exchange(problem_, stored.problem) != stored.problem && !problem_.empty())
    out_.emplace_back(hub_effects::log{hub_level::error, problem_});
  if (!problem_.empty()) {  // a submission that is not acknowledged must not run
    queue_.runs.remove_if(
        [&](const auto& run) { return std::ranges::count(submitted, run.order.id) > 0; });
    if (std::ranges::none_of(queue_.runs, &run_record::changed)) problem_.clear();
    return;
  }
  // A site must hear of the runs that end before those that take their place.
  for (const bool is_running : {false, true}) {
    for (auto& run : queue_.runs) {
      if ((run.order.state == run_state::running) != is_running ||
          !std::exchange(run.changed, false))
        continue;
      for (const auto& [site, peer] : run.plan.peers) {
        if (roster_.has(site, peer, "site")) tell(site, run.order);
      }
      if (std::exchange(run.ends_links, false))
        out_.emplace_back(hub_effects::close_links{run.order.id});
    }
  }
  queue_.runs.remove_if([](const auto& run) { return !run.order.is_active(); });
}

}  // namespace starling::actors::federation
