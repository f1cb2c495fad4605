#pragma once

#include <algorithm>
#include <filesystem>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/identity/setting_lines.hpp"
#include "actors/core/plan/residence.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "actors/core/topology/topology.hpp"
#include "actors/network/host/bans/ban_list_driver.hpp"
#include "actors/network/host/evidence/signed_update.hpp"
#include "actors/network/host/wire/sealed_line.hpp"
#include "messages/types/run_cause.hpp"

namespace starling {
class topics;
}  // namespace starling

namespace starling::actors {

class audit_log;
struct host_lists;

/// Called with the name of another host and what is new about it: what it is held for now, which
/// way to it was found, or where its swarm file differs.
struct news_callback : std::function<void(std::string_view, std::string_view, run_cause)> {
  using function::function;

  void operator()(std::string_view host, std::string_view news,
                  run_cause cause = run_cause::unspecified) const {
    function::operator()(host, news, cause);
  }
};

/// Whose update was refused by whom.
struct update_refused {
  messages::node_id from;
  messages::node_id to;
  messages::round_number round;
  /// What it says cannot be honest, whatever others say; empty: it was only not believed.
  std::string_view proof{};
};
/// Called with an update that was refused here for what it says, as its host has signed it.
using evidence_callback =
    std::function<void(const update_refused& what, const signed_update& shown)>;

/// Called with what goes to another host, in msgpack, as it is before it is compressed and sealed.
using outgoing_callback =
    std::function<void(std::string_view host, std::span<const std::byte> message)>;

/// What a host knows of data that the swarm file does not declare as each host's own.
enum class data_sharing : unsigned char {
  unchecked,  ///< There is nothing to compare.
  comparing,  ///< Before the run: a host with other data is admitted, and reported to the muster.
  one_copy,   ///< A host with other data is rejected.
  differs,    ///< Each host has its own. One that runs without the agreed description is rejected.
};

/// How one process reaches the others of its swarm and is reached.
struct host_settings {
  std::shared_ptr<const own_identity> self;
  std::string listen{};  ///< Where to listen; empty: at the address in the swarm file.
  /// PEM files of mutual TLS: all three, or none, where only the machine itself can be reached.
  std::filesystem::path certificate{};
  std::filesystem::path key{};
  std::filesystem::path authority{};
  /// Asked about each host that has shown the right key; whom it vetoes is a stranger. Called on
  /// any thread; empty: nobody is vetoed.
  messages::attestation attest{};
  std::size_t smallest_cell = 0;    ///< It names no category or class of fewer rows.
  news_callback on_news{};          ///< On any thread; empty: nobody is told.
  evidence_callback on_evidence{};  ///< On any thread; empty: nothing is kept for it.

  outgoing_callback on_outgoing{};   ///< On any thread, several at once; empty: nobody looks.
  std::shared_ptr<ban_list> bans{};  ///< Null: nobody is kept out.
  std::shared_ptr<topics> said{};    ///< Who hears what other programs publish; null: nobody.
  /// What all hosts have said before the run, for those who come late; null: nothing.
  std::shared_ptr<const messages::notices> notices{};
  /// Hosts that were waited for before the run and did not come: it begins without them.
  std::vector<std::size_t> absent{};
  std::shared_ptr<audit_log> audit{};  ///< Exchanges cosignatures with the others; null: nothing.
  /// What another host must have alike to be admitted; none: nothing is compared.
  std::optional<setting_map> binding{};
  news_callback on_mismatch{};  ///< With a host that is rejected for its settings, and which.
  /// Names that the hosts have already exchanged, to which `smallest_cell` does not apply.
  std::vector<std::string> shared_inputs{};
  std::vector<std::string> shared_classes{};
  /// Whether the stop that was asked for is to be followed by a start; empty: never.
  std::function<bool()> expects_restart{};
  /// The `run_label` of each run that this host has finished, the latest last.
  std::vector<std::string> finished_runs{};
  /// Called before the run is interrupted because the other hosts have finished it.
  std::function<void()> on_stale_checkpoint{};
  /// Called every second. Returns newer lists once this host has stored them; else null.
  std::function<std::shared_ptr<const host_lists>()> read_lists{};
  /// Called before the run is interrupted for them, with the hosts that are gone or new.
  std::function<void(const host_lists&, std::vector<std::string>)> on_new_list{};
  data_sharing sharing = data_sharing::unchecked;
  /// A hash of this host's copy of the data, which is never sent; empty: it is not compared.
  std::string data_digest{};
  /// A hash of the script's files. Another host's may differ, with a warning; empty: there is none.
  std::string script_digest{};

  [[nodiscard]] bool tls() const { return !certificate.empty(); }
};

/// How many bytes of large tensors are remembered in each direction between two hosts, so that none
/// goes there twice: those of the last rounds, for nobody asks for older ones.
///
/// `tensor_bytes`: of one model; 0: unknown. `members`: who tell one each round.
constexpr std::size_t tensors_kept_max(std::size_t tensor_bytes, std::size_t members,
                                       std::size_t queue_max) {
  constexpr std::size_t rounds = 3;
  constexpr std::size_t least = std::size_t{4} << 20U;
  const auto each = std::max<std::size_t>(1, members) * rounds;
  if (tensor_bytes == 0 || tensor_bytes > queue_max / each) return queue_max;
  return std::min(queue_max, std::max(least, tensor_bytes * each));
}

/// What a host says in its registration that it is for; the others take no other answer.
messages::role_set roles_of(const host_options& host);

/// One sentence that says why hosts that speak with a gateway alone cannot: their nodes need an
/// aggregator there; empty: they can.
std::string refuse_leaves(const swarm_options& o, const residence& home, const topology& graph);

/// One sentence that says why these hosts cannot be reached as the settings say; empty: they can.
std::string refuse_hosts(const hosts_options& hosts, const host_settings& settings,
                         std::size_t here);

}  // namespace starling::actors
