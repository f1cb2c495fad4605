#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/simulator/hosts/simulated_machine.hpp"
#include "actors/simulator/invariants/history_recorder.hpp"

namespace starling::actors {

/// Something that happens to a whole host, and ends after `length`.
struct host_fault {
  enum class kind : unsigned char {
    restart,     ///< It is killed, and starts again without its state.
    resume,      ///< It is killed, and starts again from its last checkpoint.
    kill,        ///< It is killed for good.
    leave,       ///< It is stopped, tells the others, and starts again without its state.
    suspend,     ///< It stops running, as a laptop does that sleeps.
    partition,   ///< Nothing passes between it and the others.
    full_disk,   ///< It can write neither its audit log nor a checkpoint.
    ban,         ///< The operators of all other hosts ban it.
    clock_jump,  ///< Its clock is 90 s ahead.
    stop,        ///< It is stopped, tells the others, and starts again from its last checkpoint.
    move,        ///< It is killed, and resumes at an address that no other host knows.
    replace,     ///< It is stopped, and a machine with a new key and an empty disk takes its place.
    add,         ///< A new last host joins; `host` is ignored.
    remove,      ///< The last host is taken off the list; `host` is ignored.
  };
  kind what = kind::restart;
  std::size_t host = 0;
  std::chrono::milliseconds at{};
  std::chrono::milliseconds length{};

  /// The new list reaches the hosts one after the other, in the course of `length`.
  [[nodiscard]] bool changes_list() const { return what >= kind::replace; }
  /// When host `receiver` of the earlier list, which has `hosts`, gets the new one.
  [[nodiscard]] std::chrono::milliseconds list_arrives_at(std::size_t receiver,
                                                          std::size_t hosts) const {
    const auto changed = what == kind::replace ? host : what == kind::add ? hosts : hosts - 1;
    return at + length * static_cast<std::int64_t>((receiver + changed) % hosts) /
                    static_cast<std::int64_t>(hosts);
  }
  [[nodiscard]] bool is_polite() const {
    return what == kind::leave || what == kind::stop || what == kind::replace;
  }
};

[[nodiscard]] std::string_view to_string(host_fault::kind what);

/// A swarm and its faults: all that one seed stands for.
struct scenario {
  std::uint64_t seed = 0;
  swarm_options options{};  ///< With `hosts.list`, it runs on simulated hosts.
  std::string topology{};
  std::vector<std::string> features{};
  // The faults that no swarm file can express.
  std::vector<message_crash> message_crashes{};
  std::vector<host_fault> host_faults{};
  /// See `simulated_hosts::network_options`.
  double replay_rate = 0;
  std::vector<host_site> sites{};
  bool audit_logs = false;
  /// How many earlier draws of this seed were rejected, by reason.
  std::map<std::string, std::uint64_t> redraws{};
  /// Changes the plan of each process, as a test does to remove a guard. No seed draws one.
  std::function<void(plan&)> tamper{};
  /// Adds to the plug-ins of each process: that of a host, or one with all nodes.
  std::function<void(struct plug_ins&, std::optional<std::size_t> host)> plug{};

  bool stops_are_final = false;  ///< A host that stops does not say that it will be back.
  bool loses_ledger = false;     ///< The first host that starts again has an empty privacy ledger.

  [[nodiscard]] bool on_hosts() const { return !options.hosts.list.empty(); }
};

/// The kinds of faults that it has, by name.
[[nodiscard]] std::vector<std::string> faults_of(const scenario& drawn);

/// One sentence for each fault that its swarm file lacks.
[[nodiscard]] std::vector<std::string> faults_outside_file(const scenario& drawn);

}  // namespace starling::actors
