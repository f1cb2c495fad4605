#include "actors/federation/hub/hub_actor.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <deque>
#include <future>

#include "actors/core/spawn/spawn_actor.hpp"
#include "actors/federation/hub/run_store_driver.hpp"
#include "actors/federation/links/relay_table_driver.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "messages/codec/encode.hpp"
#include "messages/text/hexadecimal.hpp"

namespace starling::actors::federation {

template <class Question, class Answer>
struct asked {
  Question question;
  std::shared_ptr<std::promise<Answer>> answer = std::make_shared<std::promise<Answer>>();
};

struct ask_members {};
struct ask_to_ignore_sessions {};
struct ask_view {};
struct ask_if_deleted {
  std::string prefix;
};
struct hub_tick {};
using bridge_side = std::pair<std::shared_ptr<channel_bridge>, std::size_t>;

struct hub_mail {
  std::variant<peer_event, hub_tick, asked<ask_members, std::shared_ptr<const roster>>,
               asked<ask_view, hub_view>, asked<run_query, json>,
               asked<ask_if_deleted, std::optional<deleted_run>>,
               asked<std::string, std::optional<run_record>>, asked<hub_event, hub_effects::answer>,
               asked<json, bridge_side>, asked<ask_to_ignore_sessions, bool>>
      what;
};

}  // namespace starling::actors::federation

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::federation::hub_mail)

namespace starling::actors::federation {

namespace {

using hub_handle = caf::typed_actor<caf::reacts_to<hub_mail>>;

constexpr std::chrono::minutes hub_answer_time_max{2};

/// After a failed assertion or allocation, the core may be half way through a step.
bool leaves_state_unknown(const std::exception& error) {
  return typeid(error) == typeid(std::logic_error) ||
         dynamic_cast<const std::bad_alloc*>(&error) != nullptr;
}

class hub_actor : public hub_handle::base {
 public:
  hub_actor(caf::actor_config& config, const std::shared_ptr<run_store>& store,
            const hub_folder& stored, peer_sessions* sessions, hub_services services)
      : hub_handle::base(config),
        key_(stored.key),
        store_(store),
        core_(stored),
        sessions_(sessions),
        services_(std::move(services)) {}

  behavior_type make_behavior() override {
    send(hub_handle(this), hub_mail{hub_tick{}});
    return {[this](hub_mail& mail) { std::visit([this](auto& one) { guarded(one); }, mail.what); }};
  }

 private:
  template <class Mail>
  void guarded(Mail& mail) {
    try {
      take(mail);
    } catch (const std::exception& error) {
      if (leaves_state_unknown(error)) throw;
      if constexpr (requires { mail.answer; }) {
        mail.answer->set_exception(std::current_exception());
      } else if (std::exchange(last_error_, error.what()) != error.what()) {
        services_.log({hub_effects::log::level::error, last_error_});
      }
    }
  }

  template <class Question, class Answer>
  void take(asked<Question, Answer>& one) {
    one.answer->set_value(answer_to(one.question));
  }

  void take(hub_tick /*tick*/) {
    delayed_send(hub_handle(this), std::chrono::milliseconds(250), hub_mail{hub_tick{}});
    links_.expire();
    const auto confirm = services_.begin_reading ? services_.begin_reading() : nullptr;
    read_roster();
    if (confirm) confirm();
    if (!ignores_sessions_) step(hub_events::time_passed{});
    apply_retention();
    store_->purge_log();
  }

  void apply_retention() {
    const auto now = wall_now();
    if (now >= sweep_at_) {
      sweep_at_ = now + 3'600'000;
      store_->remove_unused_pieces(core_.queue().runs);
    }
    auto due = services_.retention > 0 ? store_->ended_before(now - services_.retention) : names();
    std::erase_if(due, [this](const auto& id) { return queued_run(id) != nullptr; });
    std::vector<deleted_run> runs;
    for (const auto& id : due)
      runs.push_back(deleted_run::of(stored_run(id).value().plan, nullptr));
    if (!due.empty()) store_->erase(runs, core_.queue().runs);
    for (const auto& id : due)
      services_.log(
          {hub_effects::log::level::info, "run " + short_id(id) + ": deleted by retention", id});
  }

  void take(const peer_event& event) {
    if (ignores_sessions_) return;
    if (const auto* joined = std::get_if<peer_joined>(&event)) {
      read_roster();
      step(hub_events::site_joined{joined->session.value, messages::to_hex(joined->peer.bytes()),
                                   invitation_for(joined->peer)});
    } else if (const auto* left = std::get_if<peer_left>(&event)) {
      step(hub_events::site_left{left->session.value, left->cause.detail});
    } else if (const auto* received = std::get_if<message_received>(&event)) {
      std::optional<hub_events::message_heard> heard;
      const auto why = rejection_by([&] { heard = convert(*received); });
      if (!why.empty()) step(hub_events::message_malformed{received->session.value, why});
      if (heard) step(*std::move(heard));
    }
  }

  std::optional<hub_events::message_heard> convert(const message_received& received) {
    if (core_.site_at(received.session.value).empty()) return std::nullopt;
    auto message = site_message_in(message_in(received));
    if (!message) return std::nullopt;
    hub_events::message_heard heard{received.session.value, *std::move(message), {}};
    const auto add_cosigners = [this](const json& plan, run_status& status) {
      const auto record = verified_json("site result 1", status.result).value("record", json());
      status.cosigners = services_.cosigners_of(run_plan::read(plan), record);
    };
    if (auto* result = std::get_if<recovered_message>(&heard.message)) {
      add_cosigners(result->plan, result->status);
      const auto id = run_plan::read(result->plan).id;
      if (store_->deletion_of(id)) return std::nullopt;
      heard.stored = stored_run(id);
    } else if (const auto* receipt = std::get_if<receipt_message>(&heard.message)) {
      heard.stored = stored_run(deletion_request::read(receipt->request).run);
    } else if (auto* status = std::get_if<run_status>(&heard.message);
               status != nullptr && status->state == site_state::finished) {
      if (const auto* run = queued_run(status->id)) add_cosigners(run->order.plan, *status);
    }
    return heard;
  }

  [[nodiscard]] std::string invitation_for(const messages::peer_id& peer) const {
    const auto expires =
        std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()) +
        std::chrono::years(50);
    const auto bytes =
        *messages::encode(issue_invitation(*key_, {.role = "worker", .expires = expires}, peer));
    return to_base64({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
  }

  void read_roster() {
    if (auto changed = services_.changed_roster(nullptr))
      step(hub_events::roster_changed{*std::move(changed)});
  }

  void step(hub_event first) {
    for (replies_ = {std::move(first)}; !replies_.empty();) {
      auto event = std::move(replies_.front());
      replies_.pop_front();
      if (std::holds_alternative<hub_events::roster_changed>(event)) members_.reset();
      for (const auto& effect : core_.step(std::move(event), wall_now())) {
        std::visit([this](const auto& one) { guarded_effect(one); }, effect);
      }
    }
  }

  /// An effect that fails must not keep the store of runs from being answered.
  template <class Effect>
  void guarded_effect(const Effect& effect) try {
    carry_out(effect);
  } catch (const std::exception& error) {
    if (leaves_state_unknown(error)) throw;
    services_.log({hub_effects::log::level::error, error.what()});
  }

  void carry_out(const hub_effects::tell& one) {
    sessions_->send({one.session}, on_the_wire(one.message));
  }
  void carry_out(const hub_effects::disconnect& one) {
    sessions_->disconnect({one.session}, one.why);
  }
  void carry_out(const hub_effects::store_offer& one) { store_->save_offer(one.peer, one.offer); }
  void carry_out(const hub_effects::store_spending& one) const {
    services_.store_spending(one.documents);
  }
  void carry_out(const hub_effects::close_links& one) { links_.close(one.run); }
  void carry_out(const hub_effects::ban& one) const { services_.ban(one.peer); }
  void carry_out(const hub_effects::answer& one) { answer_ = one; }
  void carry_out(const hub_effects::log& one) const { services_.log(one); }
  void carry_out(const hub_effects::look_up_results& one) {
    hub_events::results_missed missed{one.site, store_->without_result(one.site, one.runs)};
    const auto unconfirmed = store_->unconfirmed_by(one.site);
    std::set<std::string> ids(unconfirmed.begin(), unconfirmed.end());
    for (const auto* listed : {&one.runs, &one.others}) ids.insert(listed->begin(), listed->end());
    for (const auto& id : ids) {
      if (const auto run = store_->deletion_of(id); run && !run->request.is_null())
        missed.deletions.push_back(run->request);
    }
    for (const auto& id : one.deleted) {
      auto run = store_->deletion_of(id);
      if (!ids.contains(id) && (!run || run->receipts[one.site].is_null()))
        missed.receipts.push_back(id);
    }
    replies_.emplace_back(std::move(missed));
  }
  void carry_out(const hub_effects::erase_run& one) {
    const bool was_unknown = !store_->deletion_of(one.run.id) && !stored_run(one.run.id);
    store_->erase({one.run}, core_.queue().runs);
    replies_.emplace_back(hub_events::run_erased{one.run.id, was_unknown});
  }
  void carry_out(const hub_effects::merge_roster& one) {
    if (auto changed = services_.changed_roster(one.document))
      replies_.emplace_back(hub_events::roster_changed{*std::move(changed)});
  }
  void carry_out(const hub_effects::store_runs& one) try {
    store_->save(one.runs);
    replies_.emplace_front(hub_events::runs_stored{});
  } catch (const std::exception& error) {
    replies_.emplace_front(hub_events::runs_stored{error.what()});
  }

  [[nodiscard]] const run_record* queued_run(const std::string& id) const {
    const auto& runs = core_.queue().runs;
    const auto found =
        std::ranges::find_if(runs, [&](const auto& run) { return run.order.id == id; });
    return found == runs.end() ? nullptr : &*found;
  }

  std::optional<run_record> stored_run(const std::string& prefix) {
    auto found = store_->find(prefix);
    return prefix.empty() || found.size() != 1 ? std::nullopt
                                               : std::optional(std::move(found.front()));
  }

  std::shared_ptr<const roster> answer_to(ask_members /*question*/) {
    read_roster();
    if (!members_) members_ = std::make_shared<const roster>(core_.members());
    return members_;
  }

  bool answer_to(ask_to_ignore_sessions /*question*/) { return ignores_sessions_ = true; }

  std::optional<run_record> answer_to(const std::string& prefix) {
    auto stored = stored_run(prefix);
    const auto* queued = stored ? queued_run(stored->order.id) : nullptr;
    return queued != nullptr ? *queued : stored;
  }

  hub_effects::answer answer_to(hub_event& request) {
    if (auto* submitted = std::get_if<hub_events::plans_submitted>(&request)) {
      std::erase_if(submitted->plans, [this](const json& plan) {
        const auto id = run_plan::read(plan).id;
        require(!store_->deletion_of(id), "run " + short_id(id) + " has been deleted");
        return stored_run(id).has_value();
      });
    } else if (auto* command = std::get_if<hub_events::run_commanded>(&request)) {
      command->stored = stored_run(command->stored.order.id).value();  // it may have ended since
    }
    step(std::move(request));
    return answer_;
  }

  bridge_side answer_to(const json& request) {
    const auto site = core_.members().name_of(request.at("signer"), "site");
    const std::string to = request.at("to");
    const auto* run = queued_run(request.at("run"));
    if (run == nullptr || run->order.state != run_state::running ||
        !run->order.approvals.contains(site))
      throw std::invalid_argument("no such run");
    if (to.empty()) return {links_.answer(request.at("link"), site), 1};
    require(run->order.approvals.contains(to) && core_.sessions().contains(to),
            "that site is not connected");
    auto bridge = links_.open(request.at("link"), run->order.id, site, to);
    carry_out(hub_effects::tell{core_.sessions().at(to).number,
                                link_message{run->order.id, request.at("link")}});
    return {std::move(bridge), 0};
  }

  std::optional<deleted_run> answer_to(const ask_if_deleted& question) {
    return store_->deletion_of(question.prefix);
  }

  json answer_to(const run_query& query) {
    auto all = json::array();
    auto unlimited = query;
    unlimited.limit = active_runs_max;
    for (const char* state : {"running", "waiting"}) {
      if (!query.before.empty() || core_.queue().runs.empty()) break;
      const auto found = store_->summaries(unlimited, query.expression(core_.members(), {state}));
      for (auto one = found.rbegin(); one != found.rend(); ++one) {
        if (const auto* run = queued_run(one->at("id")))
          all.emplace_back(run->summary()).erase("curve");
      }
    }
    for (auto& one : store_->summaries(
             query, query.expression(core_.members(), {"finished", "failed", "denied", "stopped"})))
      all.push_back(std::move(one));
    return all;
  }

  hub_view answer_to(ask_view /*question*/) {
    const auto& queue = core_.queue();
    hub_view view{json::array(),   {}, store_->counts(), {}, core_.problem(), core_.rejected(),
                  links_.relayed()};
    for (const auto& [name, entry] : core_.members().members) {
      if (entry.role != "site") continue;
      view.awaiting_approval[name] = 0;
      view.sites
          .emplace_back(queue.offers.contains(entry.peer) ? queue.offers.at(entry.peer)
                                                          : site_offer())
          .update(
              {{"name", name},
               {"peer", entry.peer},
               {"connected", core_.sessions().contains(name) && !queue.is_outdated(entry.peer)}});
    }
    for (const auto& run : queue.runs) {
      if (!run.order.is_active()) continue;
      for (const auto& site : run.in_state({site_state::pending})) {
        if (!run.statuses.at(site).is_obstructed) ++view.awaiting_approval[site];
      }
      for (const auto& site : run.in_state({site_state::running})) {
        auto& status = view.working[run.order.id].emplace_back(site, run.statuses.at(site)).second;
        if (site != run.sites().front()) status.slowest.clear();
      }
    }
    return view;
  }

  std::shared_ptr<const messages::identity> key_;
  std::shared_ptr<run_store> store_;
  hub_core core_;
  peer_sessions* sessions_;
  hub_services services_;
  relay_table links_;
  std::shared_ptr<const roster> members_;
  std::deque<hub_event> replies_;
  hub_effects::answer answer_;
  std::string last_error_;
  bool ignores_sessions_ = false;
  wall_time sweep_at_ = 0;
};

}  // namespace

struct hub_service::state {
  explicit state(caf::actor_system& system) : owner(system, {"the hub", escalation::end_process}) {}

  scoped_owner owner;
  hub_handle actor;

  template <class Answer, class Question>
  Answer ask(Question question) {
    asked<Question, Answer> mail{std::move(question)};
    auto answer = mail.answer->get_future();
    caf::anon_send(actor, hub_mail{std::move(mail)});
    if (answer.wait_for(hub_answer_time_max) != std::future_status::ready)
      throw std::runtime_error("the hub has not answered in two minutes; it may still act later");
    owner->throw_if_failed();
    return answer.get();
  }
};

hub_service::hub_service(const std::filesystem::path& folder, hub_folder stored,
                         peer_sessions& sessions, hub_services services)
    : state_(std::make_unique<state>(sessions.system())) {
  const auto store = std::make_shared<run_store>(folder);
  stored.active = store->active();
  stored.offers = store->offers();
  state_->actor = spawn_actor<hub_actor>(
      *state_->owner, {actor_kind::hub, on_failure::escalate, actor_start::on_own_thread}, store,
      stored, &sessions, std::move(services));
  sessions.deliver_to([actor = state_->actor](peer_event event) {
    caf::anon_send(actor, hub_mail{std::move(event)});
  });
}

hub_service::~hub_service() = default;

std::shared_ptr<const roster> hub_service::members() {
  return state_->ask<std::shared_ptr<const roster>>(ask_members{});
}

hub_view hub_service::view() {
  return state_->ask<hub_view>(ask_view{});
}

json hub_service::list(run_query query) {
  return state_->ask<json>(std::move(query));
}

std::optional<deleted_run> hub_service::deletion_of(const std::string& prefix) {
  return state_->ask<std::optional<deleted_run>>(ask_if_deleted{prefix});
}

std::optional<run_record> hub_service::find(const std::string& prefix) {
  return state_->ask<std::optional<run_record>>(prefix);
}

hub_effects::answer hub_service::submit(hub_events::plans_submitted what) {
  return state_->ask<hub_effects::answer>(hub_event{std::move(what)});
}

hub_effects::answer hub_service::command(hub_events::run_commanded what) {
  return state_->ask<hub_effects::answer>(hub_event{std::move(what)});
}

hub_effects::answer hub_service::command(hub_events::deletion_repeated what) {
  return state_->ask<hub_effects::answer>(hub_event{std::move(what)});
}

bridge_side hub_service::link(const json& request) {
  return state_->ask<bridge_side>(request);
}

void hub_service::ignore_sessions() {
  // The mailbox keeps the order, so this needs no answer.
  caf::anon_send(state_->actor, hub_mail{asked<ask_to_ignore_sessions, bool>{}});
}

}  // namespace starling::actors::federation
