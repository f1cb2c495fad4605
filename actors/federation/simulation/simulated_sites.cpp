#include "actors/federation/simulation/simulated_federation.hpp"

#include <algorithm>
#include <cmath>

#include "messages/text/base64.hpp"
#include "messages/text/hexadecimal.hpp"

namespace starling::actors::federation {

// A site's process, its disk and its tasks.

void simulated_federation::start_site(simulated_site& site) {
  if (site.core) return;
  ++site.life;
  site_folder stored{site.name, site.key, messages::to_hex(authority_->id().bytes()),
                     "the hub", {},       {},
                     {},        {},       {}};
  for (const auto& [path, text] : site.disk.files) {
    if (path == "spending.json") json::parse(text).at("claims").get_to(stored.spending);
    if (path.starts_with("decisions/")) stored.decisions[path.substr(10)] = json::parse(text);
    if (path != "rosters.json") continue;
    for (const auto& document : json::parse(text).value("rosters", json::array()))
      stored.members.absorb(roster::read(document, stored.authority));
  }
  for (const auto& [id, folder] : site.disk.runs) {
    if (!folder.result.is_null() && removed_ != removed_guard::finished_runs)
      stored.finished.insert(id);
  }
  stored.history = site.disk.history;
  site.unrecorded.clear();
  site.unread = {};
  for (const auto& entry : site.disk.entries) {
    site.unread.leaves.push_back(messages::leaf_hash(messages::text_bytes(as_text(entry))));
    if (is_decision(entry)) site.unread.decided = site.unread.leaves.size();
  }
  for (const auto& run : stored.history.runs()) {
    if (!run.deleted) continue;
    site.disk.runs.erase(run.id);
    stored.finished.erase(run.id);
  }
  site.core.emplace(std::move(stored));
  site.folder.reset();
  step_site(site, site_events::time_passed{});
}

void simulated_federation::crash_site(simulated_site& site) {
  if (!site.core) return;
  note(site.name + " crashes");
  site.core.reset();
  site.hosts.clear();
  site.effects_left = 0;
  ++site.life;
  cut(site);
  after(static_cast<wall_time>(random_.below(random_.below(8) == 0 ? 90'000 : 5000)),
        [this, &site] { start_site(site); });
}

void simulated_federation::step_site(simulated_site& site, site_event event) {
  if (!site.core) return;
  folder_state folder;
  folder.parallel_runs = 2;
  folder.grants = grants_of(site);
  folder.policy = std::to_string(site.disk.policy);
  folder.budgets = {{"patients", std::sqrt(budget_steps_)}};
  auto& ledger = folder.ledgers["patients"];
  if (site.disk.steps > 0) ledger = {std::sqrt(site.disk.steps), {{1, 1, site.disk.steps}}};
  if (!site.has_file) folder.missing_files = {"patients"};
  std::vector<site_event> events;
  write_record(site);
  if (std::exchange(site.folder, folder) != folder)
    events.emplace_back(site_events::folder_read{folder});
  if (!site.unread.leaves.empty())
    events.emplace_back(std::exchange(site.unread, {{}, site.unread.decided, {}}));
  for (events.push_back(std::move(event)); site.core && !events.empty();) {
    const auto effects = site.core->step(std::move(events.front()), now_);
    events.erase(events.begin());
    std::vector<site_event> replies;
    for (const auto& effect : effects) {
      if (crashes_now(site)) return crash_site(site);
      carry_out(site, effect, replies);
    }
    events.insert(events.begin(), replies.begin(), replies.end());
  }
}

void simulated_federation::answer(simulated_site& site, wall_time delay,
                                  std::function<site_event()> work) {
  after(static_cast<wall_time>(random_.below(static_cast<std::uint64_t>(delay))),
        [this, &site, life = site.life, work = std::move(work)] {
          if (site.life != life) return;
          auto event = work();
          crashes_now(site) ? crash_site(site) : step_site(site, std::move(event));
        });
}

site_event simulated_federation::review(const simulated_site& site,
                                        const site_effects::review& asked) {
  const auto& id = asked.task.run;
  if (!hub_ && random_.below(2) == 0)
    return site_events::task_failed{asked.task, "the hub is away", true};
  site_events::reviewed done{asked.task, {}, {}};
  const bool is_private = runs_.at(id).is_private;
  if (site.is_manual && removed_ != removed_guard::approval) done.review.needs = {"run-" + id};
  done.review.epsilon = is_private ? std::sqrt(rounds) : 0;
  done.review.terms = {run_kind::training, is_private, smallest_cell, 2, {"age"}, {}};
  if (removed_ == removed_guard::gate)
    done.review.terms = {run_kind::training, false, 0, 2, {secret_cell}, {}};
  if (const auto started = site.disk.files.find("runs/" + id + "/run.json");
      started != site.disk.files.end())
    done.earlier = json::parse(started->second);
  done.has_report = site.disk.runs.contains(id) && site.disk.runs.at(id).report &&
                    site.disk.runs.at(id).result.is_null() && removed_ != removed_guard::reports;
  return done;
}

void simulated_federation::send(simulated_site& site, const site_effects::send& message) {
  auto text =
      released_form(site.unrecorded.empty() ? message.message : without_figures(message.message));
  if (const auto* status = std::get_if<run_status>(&message.message)) {
    // The loss of a simulated round is its number of rows.
    const bool is_hidden = std::ranges::all_of(
        status->curve, [](const auto& point) { return point[1] >= smallest_cell; });
    check(is_hidden && (!runs_.at(status->id).is_private || status->curve.empty()) &&
              as_text(text).find(secret_cell) == std::string::npos,
          federation_invariant::gated_release,
          site.name + " has sent a cell, or the loss of few or private rows");
  }
  if (message.session != site.session) return;
  site.sent_until = std::max(site.sent_until, now_ + static_cast<wall_time>(random_.below(300)));
  after(site.sent_until - now_, [this, &site, session = site.session, text = std::move(text)] {
    if (site.session == session && hub_) deliver(site, text);
  });
}

void simulated_federation::carry_out(simulated_site& site, const site_effect& effect,
                                     std::vector<site_event>& replies) {
  if (const auto* message = std::get_if<site_effects::send>(&effect)) {
    send(site, *message);
  } else if (const auto* recorded = std::get_if<site_effects::record>(&effect)) {
    if (removed_ != removed_guard::record) site.unrecorded.push_back(recorded->entry);
    write_record(site);
  } else if (const auto* erased = std::get_if<site_effects::erase_run>(&effect)) {
    site.disk.runs.erase(erased->run);
    if (site.unrecorded.empty()) replies.emplace_back(site_events::run_erased{erased->run});
  } else if (const auto* file = std::get_if<site_effects::store_file>(&effect)) {
    replies.emplace_back(
        site_events::file_stored{file->path, site.disk_is_full ? "the disk is full" : ""});
    const bool is_stop = file->path.starts_with("decisions/") &&
                         json::parse(file->content).at("stopped_attempt") > 0;
    if (is_stop && !site.disk_is_full) site.disk.stops.insert(file->path.substr(10));
    if (!site.disk_is_full && !(is_stop && removed_ == removed_guard::stops))
      site.disk.files[file->path] = file->content;
  } else if (const auto* asked = std::get_if<site_effects::review>(&effect)) {
    answer(site, 200, [this, &site, asked = *asked] { return review(site, asked); });
  } else if (const auto* order = std::get_if<site_effects::start_host>(&effect)) {
    start_host(site, *order);
  } else if (const auto* stop = std::get_if<site_effects::stop_host>(&effect)) {
    end_host(site, stop->task.run, run_cause::interrupted);
  } else if (const auto* finished = std::get_if<site_effects::read_report>(&effect)) {
    answer(site, 50, [&site, task = finished->task] {
      return site_events::host_ended{task, {}, site.disk.runs.at(task.run).report};
    });
  } else if (const auto* released = std::get_if<site_effects::store_result>(&effect)) {
    answer(site, 100, [&site, released = *released]() -> site_event {
      if (site.disk_is_full)
        return site_events::task_failed{released.task, "the disk is full", false,
                                        run_cause::disk_full};
      auto& result = site.disk.runs[released.task.run].result =
          signed_json("site result 1", released.result, *site.key);
      return site_events::result_stored{released.task, result};
    });
  } else if (const auto* upload = std::get_if<site_effects::upload_result>(&effect)) {
    answer(site, 300, [this, &site, task = upload->task]() -> site_event {
      if (!site.disk.runs.contains(task.run))
        return site_events::task_failed{task, "it has been deleted"};
      if (site.session == 0 || hub_process_.disk_is_full)
        return site_events::task_failed{task, "the hub is away", true};
      return site_events::result_uploaded{task, runs_.at(task.run).document,
                                          site.disk.runs.at(task.run).result};
    });
  } else if (const auto* line = std::get_if<site_effects::log>(&effect)) {
    outcome_.trace += std::to_string(now_) + ' ' + site.name + ": " + line->text + '\n';
  }
}

}  // namespace starling::actors::federation
