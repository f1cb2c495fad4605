#include "deploy/server/federation/site/site_driver.hpp"

#include <algorithm>
#include <set>

#include "actors/jobs/worker/runtime/remote_worker_driver.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"
#include "messages/codec/decode.hpp"
#include "messages/text/printable.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy::federation {

site::site(member self, log_function log)
    : self_(std::move(self)),
      log_(std::move(log)),
      known_{self_.name, self_.authority, read_site_file(self_), self_.stored_roster(),
             read_json(self_.folder / "pins.json")},
      offer_(offer_of(self_, known_.file)),
      acceptor_([this](const json& request, const auto& channel) {
        std::unique_lock lock(mutex_);
        const auto links =
            admitted_.at({request.value("run", ""), request.value("signer", "")}).lock();
        lock.unlock();
        require(links && request.at("to") == self_.name, "no such run");
        return links->accept(channel);
      }),
      direct_address_(known_.file.direct),
      sessions_(self_, [this](actors::peer_event event) {
        post([this, event = std::move(event)] { receive(event); });
      }) {
  if (!direct_address_.empty())
    direct_.emplace(direct_address_, actors::peer_listen_options(), acceptor_.callback(),
                    link_path);
  pin_members();
  reload();
  publish();
}

site::~site() {
  worker_ends_ = true;
  sessions_.stop();  // first, so that the hub takes the end of the hosts for an interruption
  for (auto& entry : runs_) entry.second.supervisor.request_stop();
}

void site::post(std::function<void()> work) {
  const std::scoped_lock lock(mutex_);
  work_.push_back(std::move(work));
  posted_.notify_one();
}

json site::view() {
  const std::scoped_lock lock(mutex_);
  return view_;
}

void site::connect() {
  redial_at_.reset();
  sessions_.connect(self_, [this](const actors::connect_report& report) {
    post([this, report] {
      if (report.what == actors::connect_report::kind::gave_up)
        redial_at_ = transports::now() + std::chrono::seconds(10);
      if (!report.text.empty() && std::exchange(connection_problem_, report.text) != report.text)
        log_("", 0, "warning: " + report.text);
    });
  });
}

void site::serve(const std::function<bool()>& stop) {
  connect();
  std::string problem;
  for (messages::time_point tick; !stop();) {
    std::unique_lock lock(mutex_);
    posted_.wait_until(lock, tick, [this] { return !work_.empty(); });
    auto all = std::exchange(work_, {});
    lock.unlock();
    if (transports::now() >= tick) {
      tick = transports::now() + std::chrono::milliseconds(500);
      all.emplace_back([this] {
        acceptor_.expire();
        if (redial_at_ && transports::now() > *redial_at_) connect();
        reload();
        for (auto& [id, run] : runs_) {
          const bool withdrawn =
              run.status.state != "denied" && fs::exists(self_.folder / "denied" / id);
          if (run.retry || withdrawn || run.status.state == "pending") reconcile(run);
        }
      });
    }
    all.emplace_back([this] { publish(); });
    for (const auto& work : all) {
      try {
        work();
      } catch (const std::exception& error) {
        if (std::exchange(problem, error.what()) != error.what())
          log_("", 0, "starling: " + messages::printable(problem));
      }
    }
  }
}

void site::receive(const actors::peer_event& event) try {
  view_changed_ = true;
  if (const auto* joined = std::get_if<actors::peer_joined>(&event)) {
    session_ = joined->session;
    if (std::chrono::abs(joined->clock_offset).count() >= 30)
      log_("", 0,
           "warning: this clock and the hub's differ by " +
               std::to_string(joined->clock_offset.count()) + " s");
  } else if (std::holds_alternative<actors::peer_left>(event)) {
    session_.reset();
    for (auto& entry : runs_) {
      if (entry.second.plan.kind == "flower")
        halt(entry.second);  // its ServerApp would go on alone
    }
  } else if (const auto* message = std::get_if<actors::message_received>(&event)) {
    hear(message_in(*message));
  }
} catch (const std::exception& error) {
  ++rejected_;
  log_("", 0, "warning: a message of the hub is rejected: " + messages::printable(error.what()));
}

void site::hear(const json& message) {
  if (message.contains("roster")) take_roster(message.at("roster"));
  if (message.contains("order")) take_order(message.at("order"));
  if (message.contains("link")) {
    const auto run = runs_.find(message.at("run"));
    if (run != runs_.end() && run->second.links) run->second.links->answer(message.at("link"));
  }
  if (!message.contains("active")) return;
  log_("", 0, "connected to " + self_.url + " as " + self_.name);
  connection_problem_.clear();
  const auto active = message.at("active").get<std::set<std::string>>();
  for (auto next = runs_.begin(); next != runs_.end();) {
    const auto id = (next++)->first;
    if (!active.contains(id)) forget(id);
  }
  send_offer();
  worker_invitation_ = from_base64(message.value("worker", ""));
  run_worker();
}

void site::take_roster(const json& document) try {
  if (document == known_.members.document) return;
  known_.members = self_.accept_roster(document);
  pin_members();
  reconsider_all();
} catch (const std::invalid_argument&) {
  outbox_.push_back({{"roster", known_.members.document}});  // the hub may be an old backup
  throw;
}

void site::pin_members() {
  auto pins = known_.pins;
  for (const auto& [name, entry] : known_.members.members) {
    if (known_.file.policy.automatic_members || name == self_.name) pins.emplace(name, entry.peer);
    if (fs::exists(self_.folder / "approved" / ("member-" + name + '-' + entry.peer)))
      pins[name] = entry.peer;
  }
  if (pins != known_.pins) write_file(self_.folder / "pins.json", as_text(pins));
  known_.pins = pins;
}

void site::reload() {
  try {
    if (const auto text = read_file(self_.folder / "site.yaml");
        std::exchange(file_text_, text) == text)
      return;
    require(!file_text_.empty(), "site.yaml is empty");  // as while an editor writes it
    known_.file = read_site_file(self_);
    file_problem_.clear();
    if (known_.file.direct != direct_address_)
      log_("", 0, "warning: a change of `direct` applies after a restart");
    if (known_.file.policy.allow.empty())
      log_("", 0, "warning: policy.allow in site.yaml is empty, so every run is denied");
  } catch (const std::exception& error) {
    file_text_ = "\n";
    if (std::exchange(file_problem_, error.what()) == error.what()) return;
    log_("", 0, "starling: " + file_problem_ + "; no run starts until that is corrected");
  }
  pin_members();
  reconsider_all();
  send_offer();
  run_worker();
}

void site::send_offer() {
  offer_ = offer_of(self_, known_.file);
  outbox_.push_back({{"offer", offer_}});
}

void site::run_worker() {
  const bool wanted =
      !worker_invitation_.empty() && std::ranges::count(known_.file.policy.allow, "jobs") > 0;
  if (wanted != worker_ends_) return;
  worker_ends_ = true;
  worker_ = {};
  if (!wanted) return;
  const auto invitation =
      messages::decode<messages::peer_invitation>(std::as_bytes(std::span(worker_invitation_)));
  require(static_cast<bool>(invitation), "the invitation for jobs is invalid");
  const auto log = [this](const std::string& line) { log_("", 0, line); };
  const actors::remote_worker_options options{
      .process = {.name = self_.name, .memory_mb = known_.file.policy.memory_mb, .log = log},
      .urls = {self_.url},
      .authority = self_.ca_file(),
      .identity = self_.key,
      .signer = messages::octets_from_hex<messages::peer_id>(self_.hub),
      .invitation = *invitation};
  worker_ends_ = false;
  worker_ = std::jthread([this, options, log] {
    try {
      actors::run_remote_worker(options, worker_ends_);
    } catch (const std::exception& error) {
      log(std::string("starling: jobs: ") + error.what());
    }
    worker_ends_ = true;
  });
}

void site::publish() {
  if (!view_changed_ && outbox_.empty()) return;
  auto rows = json::array();
  auto pending = json::array();
  for (const auto& entry : runs_) {
    rows.push_back(row_of(entry.second));
    if (rows.back().contains("needs")) pending.push_back(rows.back());
  }
  // Whoever hears from the hub that a run is pending can approve it at once.
  if (pending != pending_) write_file(self_.folder / "pending.json", as_text({{"runs", pending}}));
  pending_ = pending;
  view_changed_ = false;
  for (const auto& message : std::exchange(outbox_, {})) {
    if (session_) sessions_.send(*session_, message);
  }
  for (const auto& row : ended_) rows.push_back(row);
  const std::scoped_lock lock(mutex_);
  view_ = offer_;
  view_.update({{"name", self_.name},
                {"connected", session_ && connection_problem_.empty()},
                {"problem", file_problem_},
                {"rejected", rejected_},
                {"runs", rows}});
}

}  // namespace starling::deploy::federation
