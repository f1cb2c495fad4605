#include "deploy/modules/privacy/privacy_service.hpp"

#include "actors/core/task/learning.hpp"
#include "actors/privacy/default_ledger_driver.hpp"
#include "actors/privacy/ledger/known_data_driver.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "deploy/library/model_record.hpp"
#include "deploy/library/service/registry.hpp"
#include "deploy/modules/privacy/privacy_forecast.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "optimizers/core/data/load.hpp"

namespace starling::deploy {

namespace {

/// Empty where the options name no data.
std::filesystem::path own_data_path(const swarm_options& options, const host_flags& host) {
  const auto* path = optimizers::path_of(options.data);
  const auto& hosts = options.hosts.list;
  const auto here = std::ranges::find(hosts, host.name, &host_options::name);
  if (!host.data.empty() || path == nullptr || here == hosts.end()) return host.data;
  return actors::data_of(*here, *path);
}

void check_privacy_flags(const privacy_options& privacy, const host_flags& host) {
  if (!host.ledger.empty() && (!privacy.enabled() || privacy.danger_seeded_noise)) {
    throw invalid_swarm("--ledger",
                        "a host with a ledger takes part in private runs only, and this swarm "
                        "file has no privacy.epsilon, or has seeded noise");
  }
  if (!privacy.protects_members() || privacy.danger_seeded_noise) return;
  if (!host.ledger.empty()) {
    const auto ledger = actors::open_ledger_store(host.ledger)->read();
    if (ledger && ledger->unit != optimizers::ledger_unit::member) {
      throw invalid_swarm("--ledger",
                          "with privacy.unit: member, this host's updates would leave without "
                          "noise; to allow that, run: starling privacy ledger " +
                              host.ledger + " --trust-root");
    }
  }
  if (!host.evidence.empty() || !host.outgoing.empty()) {
    throw invalid_swarm(host.evidence.empty() ? "--outgoing" : "--evidence",
                        "with privacy.unit: member it would store updates that have no noise; "
                        "leave it out, or use privacy.unit: row");
  }
}

class privacy_service final : public run_service {
 public:
  explicit privacy_service(run_state& state) : state_(state) {
    if (state.host) state.ready.run.privacy->follow_swarm();
  }

  void start(actors::run_settings& /*settings*/) override {
    const auto forecast = forecast_privacy(state_.ready.run, state_.ready.run.starts_trained);
    state_.wishes.tell(run_news::kind::remark, forecast.plan);
    for (const auto& text : forecast.warnings)
      state_.wishes.tell(run_news::kind::warning, text, {run_cause::privacy_warning});
  }

 private:
  run_state& state_;
};

/// A default ledger has the names of the key and of the data, and either may have changed.
void follow_renamed_data(const swarm_options& options, const run_wishes& wishes) {
  const auto& host = *wishes.host;
  if (!options.privacy.enabled() || !options.privacy.ledger.empty() || !host.ledger.empty() ||
      host.key.empty())
    return;
  const auto data = own_data_path(options, host);
  if (const auto ledger = actors::ledger_path(options, host.key, data); !ledger.empty()) {
    wishes.tell(run_news::kind::warning, actors::recognise_data_of_host(ledger, data, host.key),
                {run_cause::privacy_warning});
  }
}

}  // namespace

std::string choose_ledger(const swarm_options& options, const std::optional<host_flags>& host,
                          actors::plug_ins& own) {
  if (host) check_privacy_flags(options.privacy, *host);
  if (!options.privacy.enabled() || own.ledger) return {};
  const auto flags = host.value_or(host_flags{});
  const std::filesystem::path named =
      flags.ledger.empty() ? options.privacy.ledger.string() : flags.ledger;
  if (!named.empty()) {
    own.ledger = actors::open_ledger_store(named);
    return {};
  }
  auto opened = actors::open_default_ledger(
      options, {.data = actors::identity_of_data(options, own, {flags.name, flags.data}),
                .host = {flags.name, flags.data},
                .own = actors::ledger_path(options, flags.key, own_data_path(options, flags)),
                .always_keeps_own = host.has_value()});
  if (!opened) throw invalid_swarm("privacy.ledger", opened.error());
  own.ledger = std::move(opened->store);
  return std::move(opened->remark);
}

void register_privacy(registry& into) {
  into.before_preparing.add(
      [](const swarm_options& options, const run_wishes& wishes, actors::plug_ins& own) {
        if (wishes.host && !own.ledger) follow_renamed_data(options, wishes);
        wishes.tell(run_news::kind::remark, choose_ledger(options, wishes.host, own));
      });
  into.forecast_privacy = make_service<privacy_service>;
  // A model that is served during the run has spent no more than this.
  into.record_model.add(
      [](auto&, auto&, const actors::prepared& ready, auto&, report_input& report) {
        if (!ready.run.privacy) return;
        record_privacy(ready.run.privacy->forecast(), report);
        // The account locks its ledger, so a report must not keep it alive.
        report.changing_notes = [weak = std::weak_ptr(ready.run.privacy)] {
          const auto account = weak.lock();
          return account ? privacy_notes(account->summary()) : std::map<std::string, std::string>();
        };
      });
}

}  // namespace starling::deploy
