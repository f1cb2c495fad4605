#include "deploy/modules/network/host_preparation.hpp"

#include <algorithm>
#include <cstring>
#include <exception>
#include <utility>

#include "actors/core/swarm/prepare.hpp"
#include "actors/core/task/client_exchange.hpp"
#include "actors/core/task/learning.hpp"
#include "actors/network/shared_data.hpp"
#include "deploy/library/start_exchange_driver.hpp"
#include "deploy/modules/network/connection_metrics_driver.hpp"

namespace starling::deploy {

namespace {

/// In the checkpoint of a run whose hosts have found that their data differ.
constexpr const char* data_differ_note = "data differ";
/// Hosts that have waited for the others once only need to reconnect.
constexpr std::chrono::microseconds reconnect_within = std::chrono::seconds(10);

const std::atomic<bool>& interrupt_of(const run_wishes& wishes) {
  static const std::atomic<bool> never{false};
  return wishes.interrupt != nullptr ? *wishes.interrupt : never;
}

actors::host_settings settings_for_plan(run_state& state) {
  // Hosts compare the defence that was asked for, which they know before they have a plan.
  auto& defence = state.ready.run.options.aggregation;
  const auto chosen = defence;
  if (std::holds_alternative<rule::automatic>(state.options.aggregation.rule))
    defence = state.options.aggregation;
  const auto mine = own_host(*state.wishes.host, state.ready.run, state.wishes.on_news);
  defence = chosen;
  if (!mine) throw_host_error(mine.error());
  return **mine;
}

/// A private run cannot find out whether the hosts' files are one copy. To divide a host's own
/// rows would waste most of them, and to use all of a copy would spend each row at every host.
void require_stated_sharing(const swarm_options& o, const actors::plug_ins& own) {
  const auto is_partition = [](const std::string& key) {
    return key.starts_with("data.partition");
  };
  // A program that gives its privacy as a struct gives its partition to `train`.
  const auto is_privacy = [](const std::string& name) { return name.empty() || name == "privacy"; };
  const bool is_stated = !std::holds_alternative<partition::iid>(o.partition) ||
                         std::ranges::any_of(o.defaults.stated_keys, is_partition) ||
                         std::ranges::any_of(o.defaults.stated_sections, is_privacy);
  const auto has_nodes = [](const host_options& host) { return host.nodes > 0; };
  if (is_stated || own.data || own.resumed || o.defaults.set != default_set::current ||
      std::ranges::count_if(o.hosts.list, has_nodes) < 2)
    return;
  throw invalid_swarm(
      "data.path",
      "a private run cannot compare the hosts' data, so the swarm file must say whose they are "
      "(accepted: {host} in data.path, or data in each entry of hosts.list, where each host has "
      "its own rows; data.partition.kind: iid, where all have one copy to divide)");
}

/// Meets the other hosts, and then prepares the run. One of its functions is called, once.
class host_meeting {
 public:
  host_meeting(run_state& state, swarm_options to_run, actors::plug_ins own)
      : state_(state), to_run_(std::move(to_run)), own_(std::move(own)), show_connections_(state) {}

  void on_own_data() {
    prepare_agreed(agree_as_host(*wishes_.host, state_.options, interrupt_of(wishes_),
                                 wishes_.on_news, show_connections_));
  }

  /// A resumed run goes on as it began, and its hosts compare their copies as they connect.
  void on_shared_data() {
    if (own_.resumed && own_.resumed->notes.contains(data_differ_note)) return on_differing_data();
    auto copy = load_shared_copy();
    const auto digest = copy ? actors::digest_of_examples(*copy) : wishes_.host->name;
    if (!own_.resumed) {
      const auto ending = compare({.data_digest = digest});
      if (ending.data_differ) {
        copy = optimizers::data_split();  // it may be large, and is read again
        return on_differing_data();
      }
      shorten_second_wait(ending);
    }
    if (!copy) std::rethrow_exception(copy.error());
    own_.data = *std::move(copy);
    prepare_compared(digest);
  }

  void on_starting_model() {
    const auto mine = own_.initial.bytes();
    const auto ending =
        compare({.parameters = actors::payload::of(std::vector(mine.begin(), mine.end()))});
    shorten_second_wait(ending);
    if (ending.start && ending.start->size() > 0 && !std::ranges::equal(ending.start->bytes, mine))
      adopt_model(ending.start->bytes);
    prepare_compared({});
  }

 private:
  void on_differing_data() {
    wishes_.tell(run_news::kind::remark,
                 "the hosts' data differ, so each host trains on all of its own");
    prepare_agreed(agree_on_differing_data(*wishes_.host, state_.options, own_.data,
                                           interrupt_of(wishes_), wishes_.on_news,
                                           show_connections_));
    auto& run = state_.ready.run;
    run.checkpoint_notes[data_differ_note] = "yes";
    if (!std::holds_alternative<partition::iid>(run.options.partition)) {
      run.warn(run_cause::tables_differ,
               "data.partition has no effect, because the hosts' data are not one shared copy");
    }
  }

  /// Returns the exception where the data can only be this host's own.
  [[nodiscard]] messages::result<optimizers::data_split, std::exception_ptr> load_shared_copy()
      const try {
    auto loaded = actors::load_data(to_run_, own_);
    return own_.data.value_or(std::move(loaded));
  } catch (const invalid_swarm&) {
    const auto& hosts = to_run_.hosts.list;
    const auto here = std::ranges::find(hosts, wishes_.host->name, &host_options::name);
    if (own_.data || here == hosts.end() || !actors::can_be_own_data(to_run_, *here)) throw;
    return messages::failure{std::current_exception()};
  }

  [[nodiscard]] actors::call_ending compare(start_offer offer) const {
    auto place = actors::plan_without_data(state_.options);
    if (own_.graph) place.graph = own_.graph;
    return compare_start(std::move(place), *wishes_.host, std::move(offer), interrupt_of(wishes_),
                         wishes_.on_news, show_connections_);
  }

  void shorten_second_wait(const actors::call_ending& first) {
    auto& wait = to_run_.hosts.start_within;
    if (!first.absent.empty()) wait = std::min(wait, reconnect_within);
  }

  void adopt_model(std::span<const std::byte> bytes) {
    if (bytes.size() != own_.initial.bytes().size()) {
      throw invalid_swarm("model", "the first host's initial model has " +
                                       std::to_string(bytes.size() / sizeof(float)) +
                                       " numbers, and this host's has " +
                                       std::to_string(own_.initial.size()));
    }
    if (wishes_.start_from) {
      throw invalid_swarm("--start-from",
                          "all trainers begin with the first host's model, and that is another; "
                          "give the same model to the first host");
    }
    messages::tensor first(own_.initial.size());
    std::memcpy(first.mutate().data(), bytes.data(), bytes.size());
    actors::start_clients_from(std::move(first), own_);
    wishes_.tell(run_news::kind::remark, "the trainers begin with the first host's model");
  }

  void prepare_agreed(messages::result<agreed_host, host_error> agreed) {
    if (!agreed) throw_host_error(agreed.error());
    own_.data = std::move(agreed->examples);
    state_.ready = actors::prepare(std::move(to_run_), std::move(own_));
    agreed->move_into(state_.ready.run);
    state_.host = std::move(agreed->settings);
  }

  void prepare_compared(const std::string& data_digest) {
    state_.ready = actors::prepare(std::move(to_run_), std::move(own_));
    auto settings = settings_for_plan(state_);
    if (!data_digest.empty()) settings.sharing = actors::data_sharing::one_copy;
    settings.data_digest = data_digest;
    state_.host = std::make_shared<const actors::host_settings>(std::move(settings));
    show_connections_(state_.ready.run);
  }

  run_state& state_;
  const run_wishes& wishes_ = state_.wishes;
  swarm_options to_run_;
  actors::plug_ins own_;
  connection_metrics show_connections_;
};

}  // namespace

void prepare_host(run_state& state, swarm_options to_run, actors::plug_ins own) {
  const auto& wishes = state.wishes;
  const auto& o = state.options;
  if (!wishes.host->data.empty() && strategy::as<strategy::reinforcement>(o.strategy))
    throw invalid_swarm("--data", "a reinforcement learner reads no training data");
  const auto meet = [&] { return host_meeting(state, std::move(to_run), std::move(own)); };
  if (!o.script.enabled() && (!wishes.host->data.empty() || actors::hosts_have_own_data(o)))
    return meet().on_own_data();
  if (own.accepts_other_start) return meet().on_starting_model();
  if (actors::assumes_one_copy(o, own)) {
    // Whether two tables are equal depends on a single row, and no budget would be charged for it.
    if (!o.privacy.enabled()) return meet().on_shared_data();
    require_stated_sharing(o, own);
    wishes.tell(run_news::kind::remark,
                "a private run does not compare the hosts' data: this host takes its data for a "
                "shared copy, and trains on its nodes' share; for a table at each host, put {host} "
                "in data.path");
  }
  state.ready = actors::prepare(std::move(to_run), std::move(own));
}

void complete_host(run_state& state) {
  if (state.host) return;
  state.host = std::make_shared<const actors::host_settings>(settings_for_plan(state));
  const connection_metrics show_connections(state);
  show_connections(state.ready.run);
}

}  // namespace starling::deploy
