#include "deploy/server/federation/hub/hub_driver.hpp"

#include <algorithm>

#include "actors/network/peer/interface/peer_ticket.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "messages/codec/encode.hpp"
#include "messages/text/printable.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy::federation {

hub::hub(member self, log_function log, std::function<void(const std::string&)> on_removed)
    : self_(std::move(self)),
      log_(std::move(log)),
      on_removed_(std::move(on_removed)),
      store_(self_.folder),
      acceptor_(std::bind_front(&hub::relay, this)),
      sessions_(self_, std::bind_front(&hub::receive, this)) {
  const std::scoped_lock lock(mutex_);
  queue_.runs = store_.active();
  for (auto& run : queue_.runs) {
    run.disturbed = true;
    run.statuses.clear();
  }
  refresh_roster();
  commit();
}

void hub::stop() {
  {
    const std::scoped_lock lock(mutex_);
    stopped_ = true;
  }
  sessions_.stop();
}

void hub::refresh_roster() {
  auto text = read_file(self_.folder / "roster.json");
  if (text == roster_text_) return;
  roster_ = roster::read(parse_object(text), self_.authority);
  roster_text_ = std::move(text);
  log_("", 0, "roster " + std::to_string(roster_.version) + " is in force");
  for (const auto& [name, site] : std::map(connected_)) {
    roster_.has(name, site.peer, "site") ? tell(name, {{"roster", roster_.document}})
                                         : drop(name, "it has been removed");
  }
  for (const auto& entry : roster_.members) {
    if (entry.second.role == "removed") on_removed_(entry.second.peer);
  }
  queue_.apply(roster_);
  commit();
}

void hub::tell(const std::string& site, const json& message) {
  if (connected_.contains(site)) sessions_.send(connected_.at(site).session, message);
}

void hub::drop(const std::string& site, const std::string& why) {
  sessions_.disconnect(connected_.at(site).session, why);
  connected_.erase(site);
  queue_.disconnect(site);
  log_("", 0, "warning: site " + site + " is disconnected: " + why);
}

void hub::welcome(const actors::peer_joined& joined) {
  refresh_roster();
  const auto peer = messages::to_hex(joined.peer.bytes());
  const auto site = roster_.name_of(peer, "site");
  if (site.empty()) {
    sessions_.disconnect(joined.session, "this key is not a site of the roster");
    throw std::invalid_argument(peer + " is not a site of the roster");
  }
  if (connected_.contains(site)) drop(site, "another process has connected with its key");
  connected_[site] = {joined.session, peer};
  log_("", 0, "site " + site + " is connected");
  const auto expires = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()) +
                       std::chrono::years(50);
  const auto invitation = *messages::encode(
      actors::issue_invitation(*self_.key, {.role = "worker", .expires = expires}, joined.peer));
  names active;
  for (const auto& run : queue_.runs) {
    if (std::ranges::count(run.sites(), site) > 0) active.push_back(run.order.id);
  }
  tell(site, {{"roster", roster_.document}});
  tell(site, {{"active", active},
              {"worker",
               to_base64({reinterpret_cast<const char*>(invitation.data()), invitation.size()})}});
  for (const auto& run : queue_.runs) {
    if (!run.changed && std::ranges::count(run.sites(), site) > 0)
      tell(site, {{"order", run.order}});
  }
}

void hub::hear(const std::string& site, const json& message) {
  if (message.contains("status")) queue_.report(site, message.at("status"));
  if (message.contains("roster")) self_.accept_roster(message.at("roster"));  // after a restore
  if (!message.contains("offer")) return;
  const auto offer = message.at("offer").get<site_offer>();
  require(offer.datasets.size() <= 256, "a site offers at most 256 data sets");
  for (const auto& dataset : offer.datasets) require_name(dataset.first);
  queue_.connect(site, offer.parallel_runs);
  store_.save_offer(connected_.at(site).peer, offer);
}

void hub::receive(const actors::peer_event& event) {
  const std::scoped_lock lock(mutex_);
  if (stopped_) return;
  const auto site_at = [this](actors::session_id session) {
    const auto found = std::ranges::find_if(
        connected_, [&](const auto& one) { return one.second.session == session; });
    return found == connected_.end() ? "" : found->first;
  };
  std::string site;
  try {
    if (const auto* joined = std::get_if<actors::peer_joined>(&event)) {
      welcome(*joined);
    } else if (const auto* left = std::get_if<actors::peer_left>(&event)) {
      site = site_at(left->session);
      if (!site.empty()) drop(site, left->cause.detail);
    } else if (const auto* message = std::get_if<actors::message_received>(&event)) {
      site = site_at(message->session);
      if (!site.empty()) hear(site, message_in(*message));
    }
  } catch (const std::exception& error) {
    note_rejection(site.empty() ? "a connection" : "a message of " + site, error);
  }
  commit();
}

void hub::note_rejection(const std::string& what, const std::exception& why) {
  ++rejected_;
  log_("", 0,
       "warning: " + messages::printable(what + " is rejected: " + why.what()).substr(0, 1000));
}

void hub::commit() try {
  constexpr std::size_t log_lines_max = 2000;
  queue_.step();
  std::vector<const run_record*> changed;
  for (auto& run : queue_.runs) {
    for (auto& line : std::exchange(run.news, {})) {
      const bool is_warning = line.starts_with("failed") || line.starts_with("denied");
      log_(run.order.id, 0,
           (is_warning ? "warning: run " : "run ") + short_id(run.order.id) + ": " + line);
      if (run.log.size() == log_lines_max) run.log.erase(run.log.begin());
      run.log.emplace_back(milliseconds_since_1970(), std::move(line));
    }
    if (run.changed) changed.push_back(&run);
  }
  if (changed.empty()) return;
  store_.save(changed);
  problem_.clear();
  // A site must hear of the runs that end before those that take their place.
  std::stable_partition(changed.begin(), changed.end(),
                        [](const auto* run) { return run->order.state != "running"; });
  for (const auto* run : changed) {
    for (const auto& [site, peer] : run->plan.peers) {
      if (roster_.has(site, peer, "site")) tell(site, {{"order", run->order}});
    }
    for (const auto& entry : links_) {
      if (const auto bridge =
              entry.second.run == run->order.id ? entry.second.bridge.lock() : nullptr)
        bridge->close();
    }
  }
  for (auto& run : queue_.runs) run.changed = false;
  queue_.runs.remove_if([](const auto& run) { return !run.order.is_active(); });
} catch (const std::runtime_error& error) {
  if (std::exchange(problem_, error.what()) != error.what()) log_("", 0, "starling: " + problem_);
}

transports::channel_events hub::relay(const json& request,
                                      const std::shared_ptr<transports::channel>& channel) {
  const std::scoped_lock lock(mutex_);
  const auto site = roster_.name_of(request.at("signer"), "site");
  const std::string to = request.at("to");
  const std::string id = request.at("link");
  const auto* run = queue_.find(request.at("run"));
  require(run != nullptr && run->order.state == "running" && run->order.approvals.contains(site),
          "no such run");
  if (to.empty()) {
    const auto bridge = links_.at(id).bridge.lock();
    require(bridge && links_.at(id).to == site, "no such link");
    ++relayed_;
    return bridge->attach(1, channel);
  }
  const auto open = std::ranges::count_if(links_, [&](const auto& one) {
    return one.second.from == site && one.second.to == to && one.second.run == run->order.id;
  });
  require(run->order.approvals.contains(to) && connected_.contains(to) && !links_.contains(id) &&
              open < 16,
          "no room for a link");
  const auto bridge = std::make_shared<channel_bridge>();
  links_[id] = {run->order.id, site, to, bridge, transports::now()};
  tell(to, {{"link", id}, {"run", run->order.id}});
  return bridge->attach(0, channel);
}

void hub::tick() {
  acceptor_.expire();
  const std::scoped_lock lock(mutex_);
  std::erase_if(links_, [](const auto& entry) {
    const auto bridge = entry.second.bridge.lock();
    if (bridge && !bridge->is_complete() && !bridge->is_closed() &&
        transports::now() - entry.second.opened > std::chrono::seconds(15))
      bridge->close();
    return !bridge;
  });
  refresh_roster();
  if (!problem_.empty()) commit();
}

bool hub::is_idle() {
  const std::scoped_lock lock(mutex_);
  return std::ranges::none_of(queue_.runs,
                              [](const auto& run) { return run.order.state == "running"; });
}

}  // namespace starling::deploy::federation
