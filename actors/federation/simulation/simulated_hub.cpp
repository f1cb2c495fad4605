#include "actors/federation/simulation/simulated_federation.hpp"

#include <algorithm>

#include "messages/text/hexadecimal.hpp"

namespace starling::actors::federation {

// The hub's process, its disk and its sessions.

void simulated_federation::start_hub() {
  if (hub_) return;
  ++hub_process_.life;
  hub_folder stored{hub_key_,
                    messages::to_hex(authority_->id().bytes()),
                    {},
                    hub_disk_.offers,
                    hub_disk_.spending};
  for (const auto& entry : hub_disk_.runs) {
    if (auto run = stored_run(entry.first); run->order.is_active())
      stored.active.push_back(*std::move(run));
  }
  hub_.emplace(std::move(stored));
  step_hub(hub_events::roster_changed{hub_disk_.members});
}

void simulated_federation::crash_hub() {
  if (!hub_) return;
  note("hub crashes");
  hub_.reset();
  hub_process_.effects_left = 0;
  for (auto& site : sites_) cut(site);
  after(static_cast<wall_time>(random_.below(5000)), [this] { start_hub(); });
}

std::optional<run_record> simulated_federation::stored_run(const std::string& id) const {
  if (!hub_disk_.runs.contains(id)) return std::nullopt;
  auto run = hub_disk_.runs.at(id).get<run_record>();
  run.plan = runs_.at(id).plan;
  return run;
}

void simulated_federation::step_hub(hub_event event) {
  for (std::vector<hub_event> events{std::move(event)}; hub_ && !events.empty();) {
    const auto effects = hub_->step(std::move(events.front()), now_);
    events.erase(events.begin());
    for (const auto& effect : effects) {
      if (crashes_now(hub_process_)) return crash_hub();
      carry_out(effect, events);
    }
  }
}

std::string simulated_federation::store(const hub_effects::store_runs& changed) {
  if (hub_process_.disk_is_full) return "the disk is full";
  const auto steps_in = [](const std::vector<json>& claims, const std::string& site) {
    std::uint64_t most = 0;
    for (const auto& claim : claims) {
      const auto statement = json::parse(claim.at("statement").get<std::string>());
      if (statement.at("site") == site)
        most = std::max<std::uint64_t>(most, statement.at("steps").at(0).at(2));
    }
    return most;
  };
  for (const auto* record : changed.runs) {
    if (removed_ != removed_guard::hub_store) hub_disk_.runs[record->order.id] = *record;
    auto& run = runs_.at(record->order.id);
    if (!run.is_private || record->order.state != run_state::running || !record->ends_links)
      continue;
    for (const auto& site : sites_) {
      auto& known = run.known_steps[site.name];
      known = {{"hub", steps_in(hub_disk_.spending, site.name)}};
      for (const auto& other : sites_) {
        if (other.disk.files.contains("spending.json"))
          known[other.name] =
              steps_in(json::parse(other.disk.files.at("spending.json")).at("claims"), site.name);
      }
    }
  }
  return {};
}

void simulated_federation::carry_out(const hub_effect& effect, std::vector<hub_event>& replies) {
  const auto site_at = [this](std::uint64_t session) {
    return std::ranges::find(sites_, session, &simulated_site::session);
  };
  if (const auto* told = std::get_if<hub_effects::tell>(&effect)) {
    const auto site = site_at(told->session);
    if (site == sites_.end() || (removed_ == removed_guard::spending &&
                                 std::holds_alternative<spending_message>(told->message)))
      return;
    site->heard_until =
        std::max(site->heard_until, now_ + static_cast<wall_time>(random_.below(300)));
    after(site->heard_until - now_,
          [this, site, session = told->session, text = on_the_wire(told->message)] {
            if (site->session == session)
              step_site(*site, site_events::message_heard{hub_message_in(text).value()});
          });
  } else if (const auto* dropped = std::get_if<hub_effects::disconnect>(&effect)) {
    if (const auto site = site_at(dropped->session); site != sites_.end()) cut(*site);
  } else if (const auto* changed = std::get_if<hub_effects::store_runs>(&effect)) {
    replies.insert(replies.begin(), hub_events::runs_stored{store(*changed)});
  } else if (const auto* wanted = std::get_if<hub_effects::look_up_results>(&effect)) {
    auto missing = wanted->runs;
    std::erase_if(missing, [&](const auto& id) {
      const auto run = stored_run(id);
      if (hub_disk_.deleted.contains(id)) return true;
      return run && ((run->order.state == run_state::finished && !run->recovered) ||
                     (run->statuses.contains(wanted->site) &&
                      run->statuses.at(wanted->site).state == site_state::finished));
    });
    replies.emplace_back(with_deletions({wanted->site, missing}, *wanted));
  } else if (const auto* answered = std::get_if<hub_effects::answer>(&effect)) {
    if (answered->what == hub_effects::answer::outcome::done) on_acknowledged_();
  } else if (const auto* line = std::get_if<hub_effects::log>(&effect)) {
    outcome_.trace += std::to_string(now_) + " hub: " + line->text + '\n';
  } else if (hub_process_.disk_is_full) {
    return;
  } else if (const auto* erased = std::get_if<hub_effects::erase_run>(&effect)) {
    const auto& id = erased->run.id;
    replies.emplace_back(hub_events::run_erased{
        id, !hub_disk_.runs.contains(id) && !hub_disk_.deleted.contains(id)});
    erase(erased->run);
  } else if (const auto* offer = std::get_if<hub_effects::store_offer>(&effect)) {
    hub_disk_.offers[offer->peer] = offer->offer;
  } else if (const auto* spending = std::get_if<hub_effects::store_spending>(&effect)) {
    hub_disk_.spending = spending->documents;
  } else if (const auto* merged = std::get_if<hub_effects::merge_roster>(&effect)) {
    if (hub_disk_.members.absorb(
            roster::read(merged->document, messages::to_hex(authority_->id().bytes())),
            authority_.get()))
      replies.emplace_back(hub_events::roster_changed{hub_disk_.members});
  }
}

void simulated_federation::deliver(simulated_site& from, const json& text) {
  hub_events::message_heard heard{from.session, site_message_in(text).value(), {}};
  auto* result = std::get_if<recovered_message>(&heard.message);
  auto* status = result != nullptr ? &result->status : std::get_if<run_status>(&heard.message);
  if (removed_ == removed_guard::rosters && std::holds_alternative<roster_message>(heard.message))
    return;
  if (auto* offer = std::get_if<site_offer>(&heard.message);
      offer != nullptr && removed_ == removed_guard::record_heads)
    offer->record_head = nullptr;
  if (const auto* receipt = std::get_if<receipt_message>(&heard.message)) {
    if (removed_ == removed_guard::receipts) return;
    heard.stored = stored_run(deletion_request::read(receipt->request).run);
  }
  if (result != nullptr && hub_disk_.deleted.contains(status->id)) return;
  std::string denied;
  if (status != nullptr) {
    if (result != nullptr) heard.stored = stored_run(status->id);
    if (status->state == site_state::finished)
      json::parse(status->result.at("statement").get<std::string>())
          .at("record")
          .at("signers")
          .get_to(status->cosigners);
    const auto& queued = hub_->queue().runs;
    const auto run =
        std::ranges::find_if(queued, [&](const auto& one) { return one.order.id == status->id; });
    if (!status->denial.is_null() && run != queued.end() && run->order.is_active() &&
        run->involves(from.name))
      denied = status->id;
    if (removed_ == removed_guard::denials) status->denial = nullptr;
    if (removed_ == removed_guard::causes) status->cause.clear();
  }
  step_hub(std::move(heard));
  if (!denied.empty() && hub_ && !hub_process_.disk_is_full)
    hub_disk_.denials.emplace(from.name, denied);
}

void simulated_federation::connect(simulated_site& site) {
  const auto session = site.session = ++sessions_;
  site.sent_until = site.heard_until = now_;
  step_site(site, site_events::connected{session});
  if (site.session == session)
    step_hub(hub_events::site_joined{session, messages::to_hex(site.key->id().bytes()), {}});
}

/// What is under way is lost. Each side learns of it at its own time.
void simulated_federation::cut(simulated_site& site) {
  const auto session = std::exchange(site.session, 0);
  if (session == 0) return;
  after(static_cast<wall_time>(random_.below(1000)), [this, session] {
    step_hub(hub_events::site_left{session, "the connection has ended"});
  });
  after(static_cast<wall_time>(random_.below(1000)), [this, &site] {
    if (site.session == 0) step_site(site, site_events::disconnected{});
  });
}

}  // namespace starling::actors::federation
