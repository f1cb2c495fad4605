#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/network/host/host_driver.hpp"
#include "actors/network/host_data_driver.hpp"
#include "deploy/library/run_wishes.hpp"
#include "messages/types/result.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::deploy {

/// What is wrong with a host: a flag, or a key of the swarm file; neither: the others did not come.
struct host_error {
  std::string flag;
  std::string key;
  std::string why;
  attribution cause{run_cause::bad_setting, key};
};

using news_listener = std::function<void(const run_news&)>;

/// Gives the plan a home in this process and says how it reaches the others.
messages::result<std::shared_ptr<const actors::host_settings>, host_error> own_host(
    const host_flags& flags, actors::plan& run, const news_listener& on_news);

/// A host that has agreed with the others on how their data are read, before its run is prepared.
struct agreed_host {
  std::shared_ptr<const actors::host_settings> settings;
  optimizers::data_split examples;
  std::shared_ptr<const actors::residence> home;  ///< These two are the run's, too.
  std::shared_ptr<actors::host_counters> between_hosts;

  void move_into(actors::plan& run) const;

  std::shared_ptr<const actors::host_lists> lists{};
  std::uint64_t list_run_before = 0;
};

/// Exchanges notices with the other hosts, and returns them.
using notice_exchanger =
    std::function<messages::result<std::shared_ptr<const messages::notices>, host_error>(
        const std::shared_ptr<const actors::plan>&, const actors::host_settings&)>;

/// As `agree_as_host`, on whatever `exchange` tells. The result has no examples.
messages::result<agreed_host, host_error> meet_as_host(
    const host_flags& flags, const swarm_options& options, const news_listener& on_news,
    const std::function<void(const actors::plan&)>& on_waiting, const notice_exchanger& exchange);

/// Throws invalid_swarm, or runtime_error where the others did not come.
[[noreturn]] void throw_host_error(const host_error& wrong);

/// Blocks until all hosts have spoken. Throws: invalid_swarm, as `prepare` does.
messages::result<agreed_host, host_error> agree_as_host(
    const host_flags& flags, const swarm_options& options, const std::atomic<bool>& interrupt,
    const news_listener& on_news, const std::function<void(const actors::plan&)>& on_waiting);

/// The same for hosts that have found their copies of the data to differ. `in_memory`: the
/// program's examples; none: this host reads `data.path`.
messages::result<agreed_host, host_error> agree_on_differing_data(
    const host_flags& flags, const swarm_options& options,
    const std::optional<optimizers::data_split>& in_memory, const std::atomic<bool>& interrupt,
    const news_listener& on_news, const std::function<void(const actors::plan&)>& on_waiting);

}  // namespace starling::deploy
