#pragma once

#include <atomic>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/reports/member_report.hpp"
#include "actors/core/spawn/runtime_driver.hpp"
#include "actors/network/host/settings/host_handles_actor.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "transports/channel/channel.hpp"

namespace caf {
class actor_system;
class actor_system_config;
}  // namespace caf

namespace starling::actors {

struct notice_exchange;

/// To be called before the actor system is made.
void configure_host(caf::actor_system_config& config, const hosts_options& hosts,
                    const host_settings& settings);
/// With `configure_host`. It refers to its arguments.
runtime_options host_scheduler(std::size_t threads, const hosts_options& hosts,
                               const host_settings& settings);

/// The actors that connect this process with the others: one courier per host, the reception, the
/// muster.
class host_actors {
 public:
  /// Spawns them and fills `wires->hosts`. `wires` must have its monitor.
  host_actors(caf::actor_system& system, const std::shared_ptr<wiring>& wires,
              const supervisor_handle& supervisor, std::shared_ptr<const host_settings> settings);
  /// Only to exchange notices: there is no run, and `wires` needs no monitor.
  host_actors(caf::actor_system& system, const std::shared_ptr<wiring>& wires,
              std::shared_ptr<const host_settings> settings, notice_exchange what);
  /// Spawns the actor that the couriers report to. It sets the promise when it gets `swarm_done`.
  using muster_maker =
      std::function<muster_handle(actor_owner&, std::shared_ptr<std::promise<farewell>>)>;
  /// With another actor in the muster's place: there is no run, and `wires` needs no monitor.
  host_actors(caf::actor_system& system, const std::shared_ptr<wiring>& wires,
              std::shared_ptr<const host_settings> settings, const muster_maker& make_muster);
  host_actors(const host_actors&) = delete;
  host_actors& operator=(const host_actors&) = delete;
  /// Dismisses the actors, and waits for them.
  ~host_actors();

  /// If one of the actors fails, all end, and the run fails too.
  void throw_if_failed() const { owner_->throw_if_failed(); }

  /// Listens, and begins when the others are ready. Throws: runtime_error when the port is taken.
  void open();
  void closed(messages::round_number round);
  /// What a program here tells those on all other hosts.
  void publish(std::string topic, std::vector<std::uint8_t> content);
  /// A message of the agreement on the result.
  void send(host_message message);
  /// Keeps evidence of what was refused, where the settings ask for it.
  void refused(const member_report& by);
  /// The nodes here are done: waits until the others are, too, and then takes the actors down.
  /// `result`: what they are to know of it, in msgpack.
  farewell finish(bool leaving, std::vector<std::uint8_t> result = {});
  /// The first half of `finish`: the connections stay open until `dismiss`. Returns at once after a
  /// failure.
  farewell wait_for_others(bool leaving, std::vector<std::uint8_t> result);
  /// Waits until the audit log is cosigned. If `patient`, also for the other hosts' last requests,
  /// and for up to `hosts.finish_within`; otherwise for one second at most.
  void await_cosignatures(bool patient);
  /// Ends all actors without a word to the others: where `open` has thrown.
  void dismiss();

 private:
  void listen(const transports::endpoint& at);
  void tell_shadow(const transports::endpoint& at) const;
  void open_membership();

  caf::actor_system& system_;
  std::shared_ptr<wiring> wires_;
  std::shared_ptr<const host_settings> settings_;
  std::future<farewell> over_;
  muster_handle muster_;
  reception_handle reception_;
  connector_handle connector_;
  membership_handle membership_;  // null: nobody looks who is there
  std::shared_ptr<std::atomic<std::size_t>> datagrams_waiting_ =
      std::make_shared<std::atomic<std::size_t>>(0);
  scoped_owner owner_;
  std::unique_ptr<transports::listener> listener_;
  bool is_dismissed_ = false;
};

}  // namespace starling::actors
