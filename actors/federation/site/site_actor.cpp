#include "actors/federation/site/site_actor.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <deque>
#include <system_error>

#include "actors/core/spawn/spawn_actor.hpp"
#include "actors/federation/links/link_identity_driver.hpp"

namespace starling::actors::federation {

struct site_mail {
  std::variant<peer_event, site_event> what;
};
struct site_task {
  site_effect what;
};

}  // namespace starling::actors::federation

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::federation::site_mail)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::federation::site_task)

namespace starling::actors::federation {

namespace {

using site_handle = caf::typed_actor<caf::reacts_to<site_mail>>;
using site_worker_handle = caf::typed_actor<caf::reacts_to<site_task>>;

/// Shared by the site's actor and its workers. Their owner keeps it until they have ended.
struct site_context {
  site_environment* environment = nullptr;
  actor_owner* owner = nullptr;
};

/// Whether a worker performs it.
bool is_task(const site_effect& effect) {
  return std::holds_alternative<site_effects::review>(effect) ||
         std::holds_alternative<site_effects::upload_result>(effect) ||
         std::holds_alternative<site_effects::start_host>(effect) ||
         std::holds_alternative<site_effects::read_report>(effect) ||
         std::holds_alternative<site_effects::store_result>(effect);
}

/// Has a thread of its own.
class site_worker : public site_worker_handle::base {
 public:
  site_worker(caf::actor_config& config, site_context context, site_handle site)
      : site_worker_handle::base(config), context_(context), site_(std::move(site)) {}

  behavior_type make_behavior() override {
    return {[this](const site_task& task) {
      const auto tell = [this](site_event event) {
        caf::anon_send(site_, site_mail{std::move(event)});
      };
      tell(context_.environment->perform(task.what, tell));
    }};
  }
  void on_exit() override { site_ = nullptr; }

 private:
  site_context context_;
  site_handle site_;
};

class site_actor : public site_handle::base {
 public:
  site_actor(caf::actor_config& config, const site_folder& stored, site_context context)
      : site_handle::base(config), core_(stored), context_(context) {}

  behavior_type make_behavior() override {
    take(site_event{site_events::time_passed{}});
    return {[this](site_mail& mail) {
      std::visit([this](auto& one) { take(std::move(one)); }, mail.what);
    }};
  }
  void on_exit() override { reviewer_ = downloader_ = nullptr; }

 private:
  void take(const peer_event& event) {
    if (const auto* joined = std::get_if<peer_joined>(&event)) {
      take(site_event{site_events::connected{joined->session.value, joined->clock_offset.count()}});
    } else if (std::holds_alternative<peer_left>(event)) {
      take(site_event{site_events::disconnected{}});
    } else if (const auto* received = std::get_if<message_received>(&event)) {
      std::optional<hub_message> message;
      const auto why = rejection_by([&] { message = hub_message_in(message_in(*received)); });
      if (!why.empty()) take(site_event{site_events::message_malformed{why}});
      if (message) take(site_event{site_events::message_heard{*std::move(message)}});
    }
  }

  void take(site_event event) {
    auto& environment = *context_.environment;
    const bool is_tick = std::holds_alternative<site_events::time_passed>(event);
    if (is_tick)
      delayed_send(site_handle(this), std::chrono::milliseconds(250),
                   site_mail{site_event{site_events::time_passed{}}});
    std::deque<site_event> events;
    auto grown = environment.changed_record();
    const bool has_decisions = grown && !grown->entries.empty();
    if (auto state = environment.changed_folder(
            core_.members(),
            has_decisions || std::holds_alternative<site_events::host_ended>(event)))
      events.emplace_back(site_events::folder_read{*std::move(state)});
    // The ledgers that a steward has reconciled come before the entry that says so.
    if (grown) events.emplace_back(*std::move(grown));
    is_shown_ = is_shown_ && is_tick && events.empty();
    for (events.push_back(std::move(event)); !events.empty();) {
      auto effects = core_.step(std::move(events.front()), wall_now());
      events.pop_front();
      is_shown_ = is_shown_ && effects.empty();
      std::ptrdiff_t answers = 0;
      for (auto& effect : effects) {
        if (auto answer = environment.carry_out(effect, core_.members())) {
          events.insert(events.begin() + answers++, *std::move(answer));
        } else if (is_task(effect)) {
          waiting_.push_back(std::move(effect));
        }
      }
    }
    delegate_waiting_tasks();
    environment.confirm_folder();
    if ((is_tick || mailbox().empty()) && !std::exchange(is_shown_, true))
      environment.show(core_.view());
  }

  /// Tasks wait while no thread can start, as at a container's limit of processes.
  void delegate_waiting_tasks() try {
    for (; !waiting_.empty(); waiting_.pop_front()) delegate_task(waiting_.front());
    lacks_threads_ = false;
  } catch (const std::system_error& error) {
    if (std::exchange(lacks_threads_, true)) return;
    context_.environment->carry_out(
        site_effects::log{site_effects::log::level::warning,
                          std::string("runs wait until a thread can start: ") + error.what()},
        core_.members());
  }

  /// Reviews keep their order, and those without files do not wait for a download.
  void delegate_task(site_effect& task) {
    const auto* review = std::get_if<site_effects::review>(&task);
    const auto* upload = std::get_if<site_effects::upload_result>(&task);
    if (review != nullptr || (upload != nullptr && upload->task.number == 0)) {
      auto& standing = review != nullptr && review->plan.files.empty() ? reviewer_ : downloader_;
      if (!standing) standing = start_worker();
      return caf::anon_send(standing, site_task{std::move(task)});
    }
    const auto worker = start_worker();
    caf::anon_send(worker, site_task{std::move(task)});
    caf::anon_send_exit(worker, caf::exit_reason::user_shutdown);
  }

  site_worker_handle start_worker() {
    return spawn_actor<site_worker>(
        *context_.owner,
        {actor_kind::site_worker, on_failure::escalate, actor_start::on_own_thread}, context_,
        site_handle(this));
  }

  site_core core_;
  site_context context_;
  site_worker_handle reviewer_;
  site_worker_handle downloader_;
  std::deque<site_effect> waiting_;
  bool lacks_threads_ = false;
  bool is_shown_ = false;
};

}  // namespace

struct site_service::state {
  explicit state(caf::actor_system& system)
      : owner(system, {"the site", escalation::end_process}) {}

  scoped_owner owner;
  site_handle actor;
};

site_service::site_service(site_folder stored, peer_sessions& sessions,
                           site_environment& environment)
    : state_(std::make_unique<state>(sessions.system())) {
  state_->actor = spawn_actor<site_actor>(
      *state_->owner, {actor_kind::site, on_failure::escalate, actor_start::on_own_thread},
      std::move(stored), site_context{&environment, &*state_->owner});
  sessions.deliver_to([actor = state_->actor](peer_event event) {
    caf::anon_send(actor, site_mail{std::move(event)});
  });
}

site_service::~site_service() = default;

}  // namespace starling::actors::federation
