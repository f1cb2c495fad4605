#include "actors/simulator/hosts/simulated_process.hpp"

#include <utility>

#include "actors/audit/audit_log_driver.hpp"
#include "actors/core/checkpoint/save_schedule.hpp"
#include "actors/core/external/topics_driver.hpp"
#include "actors/core/plan/board_gateway.hpp"
#include "actors/core/reports/search_run.hpp"
#include "actors/network/membership/host_quorum.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "actors/privacy/private_training.hpp"
#include "actors/simulator/hosts/simulated_hosts.hpp"

namespace starling::actors {

class simulated_process::courier_shell final : public courier_environment {
 public:
  courier_shell(simulated_process& owner, std::size_t other)
      : owner_(owner),
        other_(other),
        core({owner.plan_, owner.settings_, other, this}, other < owner.host_) {
    wake_after({}, timer::connect);
    wake_after({}, timer::tick);
  }

  [[nodiscard]] messages::time_point now() const override { return owner_.now(); }
  [[nodiscard]] messages::wall_time wall_clock() const override { return owner_.wall_clock(); }
  void to_courier(std::size_t host, courier_order order) override {
    owner_.to_courier(host, std::move(order));
  }
  void wake_after(messages::duration delay, timer which) override {
    owner_.schedule(now() + delay, [this, which] { core.wake(which); });
  }
  messages::agreement_seed fresh_seed() override { return owner_.world_->fresh_seed(); }
  void dial(const address& /*to*/) override { owner_.world_->dial(owner_.host_, other_); }
  void transmit(connection_id on, messages::host_frame what) override {
    owner_.world_->transmit(on, std::move(what));
  }
  void close(connection_id which, messages::duration after) override {
    owner_.schedule(now() + after, [this, which] { owner_.world_->close(which); });
  }
  /// Every other pair has a proxy between them.
  std::string channel_binding(connection_id of) override {
    return std::to_string((owner_.host_ + other_) % 2 == 0 ? of : of / 2);
  }
  void to_muster(courier_note note) override {
    if (const auto* line = std::get_if<host_line>(&note); line != nullptr && !line->connected)
      owner_.recorder_->record(run_history::connection_lost{});
    owner_.schedule(now(), [this, note = std::move(note)] {
      std::visit([this](const auto& what) { owner_.session_.hear(what); }, note);
      const auto* posted = std::get_if<host_posted>(&note);
      if (posted != nullptr && posted->what.topic == cosign_topic) owner_.settle();
    });
  }
  void deliver(messages::letter what) override {
    owner_.schedule(now(), [this, what = std::move(what)] { owner_.members_.deliver(what); });
  }

 private:
  simulated_process& owner_;
  std::size_t other_;

 public:
  courier core;
};

simulated_process::simulated_process(plan run, simulated_hosts& world, history_recorder& recorder)
    : world_(&world),
      recorder_(&recorder),
      host_(run.home->here()),
      plan_(start(std::move(run))),
      session_(muster_of(*plan_, settings_.absent), plan_, settings_, *this),
      progress_(plan_, plan_->start),
      members_(plan_, *this, recorder),
      round_(plan_->rounds_before()),
      checkpoint_(plan_->resumed) {
  for (std::size_t other = 0; other < plan_->home->hosts(); ++other) {
    if (plan_->home->speaks_with(other))
      couriers_[other] = std::make_unique<courier_shell>(*this, other);
  }
  wake_at(now());
  tick();
}

simulated_process::~simulated_process() = default;

std::shared_ptr<const plan> simulated_process::start(plan run) {
  run.start = now();
  if (run.privacy) {
    run.privacy->follow_swarm();
    run.options.rounds.max = run.privacy->last_round();
  }
  if (!run.presence) run.presence = std::make_shared<host_presence>(run.home->hosts());
  run.pace = pace_of(run, [this] { return now(); });
  run.between_hosts = std::make_shared<host_counters>();
  for (const auto& host : run.options.hosts.list) run.between_hosts->each.emplace_back(host.name);

  settings_.self = simulated_self(run, wall_clock());
  settings_.bans = world_->machine(host_).bans;
  if (run.agreement) settings_.binding.emplace();
  follow_lists(run);
  settings_.on_news = [this](std::string_view host, std::string_view news, run_cause cause) {
    notices_.push_back(std::string(host) + ": " + std::string(news));
    if (cause == run_cause::host_lost || cause == run_cause::host_left)
      recorder_->record(run_history::connection_lost{});
    if (cause == run_cause::host_accused)
      recorder_->history().accusations.push_back(notices_.back());
  };
  settings_.said = std::make_shared<topics>();
  settings_.said->attach(run.options.hosts.list[host_].name,
                         [this](std::string topic, std::vector<std::uint8_t> content) {
                           post({std::move(topic), std::move(content)});
                         });
  if (run.boards) run.boards->share_progress(settings_.said, run.options.hosts.list[host_].name);
  if (world_->machine(host_).keeps_log) open_log(run);
  run_settings how;
  how.host = std::make_shared<const host_settings>(settings_);
  work_.emplace(run, how, false);
  return std::make_shared<const plan>(std::move(run));
}

void simulated_process::follow_lists(plan& run) {
  auto& machine = world_->machine(host_);
  settings_.expects_restart = [this, &machine] { return is_stopping_ && machine.says_it_returns; };
  if (!machine.lists) return;
  run.lists = machine.lists;
  run.list_run_before = machine.list_run;
  settings_.binding.value()[host_list_setting] = label_of(run.lists->latest());
  settings_.read_lists = [&machine] { return machine.lists; };
  settings_.on_new_list = [&machine](const host_lists& /*lists*/, std::vector<std::string> absent) {
    machine.absent = std::move(absent);
  };
  for (const auto& name : std::exchange(machine.absent, {})) {
    const auto& list = run.options.hosts.list;
    settings_.absent.push_back(static_cast<std::size_t>(
        std::ranges::find(list, name, &host_options::name) - list.begin()));
  }
}

void simulated_process::stop() {
  is_stopping_ = true;
  interrupt();
}

void simulated_process::open_log(const plan& run) {
  audit_log_options how{.signer = {{settings_.self, &settings_.self->keys.signing()}},
                        .directory = "simulated",
                        .resumes = run.resumed != nullptr,
                        .simulated = world_->machine(host_).disk};
  for (const auto& host : run.options.hosts.list) how.hosts.push_back(host.name);
  how.on_finding = [this](const std::string& host, const std::string& finding) {
    recorder_->history().accusations.push_back(host + ": " + finding);
  };
  settings_.audit = std::make_shared<audit_log>(std::move(how));
  settings_.audit->attach([this](std::size_t host, std::vector<std::uint8_t> message) {
    post({std::string(cosign_topic), std::move(message), host});
  });
  settings_.audit->append(start_record({}));
  settings_.audit->flush();
}

courier& simulated_process::courier_to(std::size_t host) {
  return couriers_.at(host)->core;
}

messages::time_point simulated_process::now() const {
  return world_->now();
}

messages::wall_time simulated_process::wall_clock() const {
  return world_->machine(host_).wall_clock(now());
}

void simulated_process::schedule(messages::time_point when, std::function<void()> action) {
  world_->schedule(host_, when, std::move(action));
}

void simulated_process::to_courier(std::size_t host, courier_order order) {
  if (couriers_.contains(host))
    schedule(now(), [this, host, order = std::move(order)] { courier_to(host).carry_out(order); });
}

void simulated_process::post(posting_wanted what) {
  schedule(now(), [this, what = std::move(what)] { session_.publish(what); });
}

void simulated_process::wake_at(messages::time_point when) {
  schedule(when, [this] { session_.wake(); });
}

void simulated_process::to_monitor(host_event event) {
  schedule(now(), [this, event = std::move(event)] {
    progress_.hear(event, now());
    publish({});
  });
}

void simulated_process::interrupt() {
  schedule(now(), [this] {
    progress_.interrupt();
    publish({});
  });
}

void simulated_process::wake_members(bool late, bool new_term) {
  schedule(now(), [this, late, new_term] { members_.wake_all(late, new_term); });
}

void simulated_process::depart(farewell how) {
  departure_ = std::move(how);
  schedule(now(), [this] { settle(); });
}

void simulated_process::tick() {
  if (plan_->work) work_->tick(now() - plan_->start);
  settle();
  schedule(now() + (plan_->work ? work_signal::tick_period : std::chrono::seconds(1)),
           [this] { tick(); });
}

void simulated_process::report(const member_report& what) {
  for (auto& [host, order] : orders_about(what, *plan_, settings_))
    to_courier(host, std::move(order));
  publish(progress_.add(what, now()));
}

void simulated_process::publish(std::vector<round_report> closed) {
  for (auto& message : progress_.settle(now(), closed))
    session_.publish({std::string(agreement_topic), std::move(message.bytes), message.to,
                      std::move(message.state)});
  for (const auto& one : closed) {
    round_ = one.round;
    if (plan_->lists) world_->machine(host_).list_run = plan_->lists->latest().number;
    recorder_->history().rounds.push_back(
        {host_, one, now().time_since_epoch(), recorder_->history().events.size()});
    if (settings_.audit) settings_.audit->append(round_record(one, {}, {}));
    count(plan_->between_hosts->rounds_closed);
    session_.closed({one.round});
  }
  while (auto due = progress_.take_checkpoint()) {
    if (!world_->machine(host_).disk->full) checkpoint_ = std::move(due);
    if (plan_->split && checkpoint_) plan_->split->checkpoint_written(checkpoint_->round);
  }
  if (progress_.over() && !result_) {
    result_ = progress_.result(now());
    result_->host = plan_->options.hosts.list[host_].name;
    if (plan_->privacy) complete_private_result(*plan_->privacy, *result_);
    if (plan_->search) plan_->search->complete(*result_);
    session_.finish({!result_->succeeded()});
  }
  if (!progress_.model_to_evaluate().empty()) {
    progress_.evaluate_agreed_model(now());
    return publish({});
  }
  const auto next = progress_.next_deadline();
  if (result_ || !next || (armed_ && *armed_ <= *next)) return;
  armed_ = next;
  schedule(*next, [this] {
    if (armed_ <= now()) armed_.reset();
    publish(progress_.wake(now()));
  });
}

void simulated_process::settle() {
  if (result_ && departure_ && !exit_by_) {
    if (result_->stopped_by == stop_reason::interrupted) {
      result_->stopped_by =
          result_->rounds > 0 ? stop_reason::hosts_gone : stop_reason::quorum_lost;
      result_->detail = departure_->why;
      result_->finished_elsewhere = departure_->finished_elsewhere;
    }
    for (const auto& one : figures(counters()))
      result_->between_hosts[std::string(one.name)] += one.value;
    if (!changes_list()) recorder_->history().results.push_back(*result_);
    if (settings_.audit) settings_.audit->finish(result_record(*result_, {}));
    exit_by_ = now() + (result_->succeeded() ? plan_->options.hosts.finish_within
                                             : std::chrono::seconds(1));
  }
  const bool settled = !settings_.audit || settings_.audit->step(now(), has_succeeded());
  // After what it has still handed to its couriers.
  if (exit_by_ && (settled || now() >= *exit_by_))
    schedule(now() + std::chrono::microseconds(1), [this] {
      world_->kill(host_);
      if (changes_list()) world_->change_list(host_);
    });
}

}  // namespace starling::actors
