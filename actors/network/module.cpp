#include "actors/core/external/topics_driver.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/task/member_figures.hpp"
#include "actors/network/agreement/run_agreement.hpp"
#include "actors/network/host/host_driver.hpp"
#include "actors/network/host/settings/host_counters.hpp"

namespace starling::actors {

namespace {

class connected_hosts final : public host_connections {
 public:
  connected_hosts(const spawned_swarm& swarm, const run_settings& settings)
      : plan_(swarm.wires->shared),
        topics_(settings.host->said),
        actors_(swarm.system, swarm.wires, swarm.supervisor, settings.host) {}

  void open() override {
    actors_.open();
    if (!topics_) return;
    topics_->attach(plan_->options.hosts.list[plan_->home->here()].name,
                    [this](std::string topic, std::vector<std::uint8_t> content) {
                      actors_.publish(std::move(topic), std::move(content));
                    });
  }
  void closed(messages::round_number round) override { actors_.closed(round); }
  void send(host_message message) override { actors_.send(std::move(message)); }
  void refused(const member_report& by) override { actors_.refused(by); }
  void await_cosignatures(bool patient) override { actors_.await_cosignatures(patient); }
  void dismiss() override {
    detach_topics();
    actors_.dismiss();
  }

  void leave(run_result& result) override {
    detach_topics();
    for (const auto& f : figures(*plan_->between_hosts)) {
      if (f.value == 0) continue;
      const auto name = std::string(f.name) + (f.reason.empty() ? "" : " " + f.reason);
      result.between_hosts[name] += f.value;
    }
    const auto own = result.held_out;
    const bool tells = own && !own->members.empty() && !plan_->options.privacy.hides_test_set() &&
                       !plan_->buckets && !(plan_->agreement && plan_->agreement->in_federation);
    // A host that has stopped early has figures of another model.
    auto told = tells && result.succeeded() ? to_msgpack(own->members.front(), unit_of(*own))
                                            : std::vector<std::uint8_t>();
    auto left = actors_.wait_for_others(!result.succeeded(), std::move(told));
    actors_.throw_if_failed();
    if (tells) result.held_out = with_hosts(*own, left.results, plan_->options.hosts.list);
    // Hosts that have stopped together leave one after the other.
    const bool has_signed = result.agreed && !result.agreed->signatures.empty();
    if (left.why.empty() || result.succeeded() ||
        (has_signed && result.stopped_by == stop_reason::interrupted))
      return;
    result.stopped_by = result.rounds > 0 ? stop_reason::hosts_gone : stop_reason::quorum_lost;
    result.detail = std::move(left.why);
    result.finished_elsewhere = left.finished_elsewhere;
  }

 private:
  void detach_topics() {
    if (const auto attached = std::exchange(topics_, nullptr)) attached->attach({}, {});
  }

  std::shared_ptr<const plan> plan_;
  std::shared_ptr<topics> topics_;
  host_actors actors_;
};

/// Gives the run a copy of its host's settings, which it may change.
host_settings& copy_host_settings(run_settings& settings) {
  const auto copy = std::make_shared<host_settings>(*settings.host);
  settings.host = copy;
  return *copy;
}

}  // namespace

void register_network(registry& into) {
  into.configure_host = configure_host;
  into.connect_hosts = [](const spawned_swarm& swarm,
                          const run_settings& settings) -> std::unique_ptr<host_connections> {
    return std::make_unique<connected_hosts>(swarm, settings);
  };
  into.agree_on_result = [](registry::shared_plan run) -> std::shared_ptr<result_agreement> {
    return std::make_shared<run_agreement>(std::move(run));
  };
  into.identity_of = [](const host_settings& host) {
    return std::shared_ptr<const messages::identity>(host.self, &host.self->keys);
  };
  into.open_topics = [](run_settings& settings) {
    if (!settings.host->said) copy_host_settings(settings).said = std::make_shared<topics>();
    return settings.host->said;
  };
  into.cosign_log = [](run_settings& settings, std::shared_ptr<audit_log> log) {
    copy_host_settings(settings).audit = std::move(log);
  };
  into.bytes_in_transit = [](const host_counters& all) {
    std::size_t most = 0;
    for (const auto& one : all.each) most = std::max<std::size_t>(most, one.in_transit);
    return most;
  };
  into.largest_message = [](host_counters& all) -> host_counters::counter& {
    return all.largest_message;
  };
}

}  // namespace starling::actors
