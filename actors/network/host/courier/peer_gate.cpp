#include "actors/network/host/courier/peer_gate.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/network/host/bans/guest_log_driver.hpp"
#include "actors/network/host/bulk/protocol_version.hpp"
#include "actors/network/host/courier/rule_settings.hpp"
#include "actors/network/host/guests/seat.hpp"
#include "actors/network/host/wire/admission.hpp"
#include "actors/network/membership/host_quorum.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

peer_gate::peer_gate(const courier_context& peer)
    : peer_(peer), terms_{peer.listed().peer, roles_of(peer.listed())} {
  line_.emplace(peer_.settings.self, terms_);
  inputs_.emplace(peer_.settings, terms_.peer);
}

bool peer_gate::seat(const messages::greeting& said, bool connected) {
  const auto& o = peer_.run->options;
  const auto who = messages::decode_registration(std::as_bytes(std::span(said.registration)));
  if (!who) return false;
  const auto seconds =
      std::chrono::duration_cast<std::chrono::seconds>(peer_.io->wall_clock().time_since_epoch());
  auto guest = guest_for(o, o.hosts.list[peer_.host], *who, seconds.count());
  if (!guest || (connected && *guest != terms_.peer)) return false;
  if (*guest == terms_.peer) return true;
  terms_.peer = *std::move(guest);
  line_.emplace(peer_.settings.self, terms_);
  inputs_.emplace(peer_.settings, terms_.peer);
  rejected_here_.reset();
  rejected_there_.reset();
  reported_inputs_ = {};
  return true;
}

bool peer_gate::record_guest() {
  const auto& other = peer_.listed();
  if (!other.is_seat() || std::exchange(last_guest_, terms_.peer) == terms_.peer) return false;
  const auto id = messages::octets_from_hex<messages::peer_id>(terms_.peer);
  if (id && peer_.settings.bans && !peer_.settings.bans->file().empty() &&
      !guest_log(peer_.settings.bans->file()).add(guest_log::event::joined, other.name, *id)) {
    peer_.report("its peer id, for starling ban: " + terms_.peer);
  }
  return true;
}

std::optional<rejection> peer_gate::judge(const messages::greeting& said, bool connected) {
  STARLING_ASSERT(line_.has_value(), "a greeting is judged without a connection");
  auto& counters = peer_.totals();

  std::optional<rejection> why;
  const auto who = messages::decode_registration(std::as_bytes(std::span(said.registration)));
  if (auto veto = peer_.settings.attest && who ? peer_.settings.attest(*who) : std::nullopt) {
    count(counters.strangers);
    why = rejection{rejection::kind::not_attested, *std::move(veto)};
    if (why != rejected_here_) peer_.report("is rejected, its attestation failed: " + why->detail);
  } else if (!line_->other_has(protocol_v2_capability)) {
    why = reject_release();
  } else if (!connected && is_full()) {
    count(counters.turned_away);
    why = rejection{rejection::kind::too_many_peers};
    if (why != rejected_here_) peer_.report("is rejected: hosts.peers_max hosts are connected");
  }
  if (why && !connected) peer_.io->to_muster(host_line{peer_.host, false, true});
  rejected_here_ = why;
  return why;
}

bool peer_gate::is_full() const {
  const auto most = peer_.run->options.hosts.peers_max;
  if (most == 0) return false;
  const auto& each = peer_.totals().each;
  return std::ranges::count_if(each, [](const auto& h) { return h.connected != 0; }) >=
         static_cast<std::ptrdiff_t>(most);
}

bool peer_gate::refresh_ban() {
  const auto id = messages::octets_from_hex<messages::peer_id>(terms_.peer);
  const bool banned = peer_.settings.bans && id && peer_.settings.bans->holds(*id);
  if (auto* own = peer_.counted()) own->banned = banned ? 1 : 0;
  if (banned == is_banned()) return false;
  if (!banned) {
    rejected_here_.reset();
    peer_.report("is no longer banned");
    return false;
  }
  auto reason = peer_.settings.bans->reason(*id);
  const auto prefix = peer_.listed().name + ": ";
  if (reason.starts_with(prefix)) reason.erase(0, prefix.size());
  peer_.report(reason.empty() ? "is banned" : "is banned: " + reason,
               reason.empty() ? run_cause::unspecified : run_cause::host_accused);
  rejected_here_ = rejection{rejection::kind::banned};  // the reason stays on this host

  return true;
}

void peer_gate::offend(std::string_view how) {
  const auto most = peer_.run->options.hosts.ban_after;
  if (most == 0 || ++offences_ < most) return;
  const auto id = messages::octets_from_hex<messages::peer_id>(terms_.peer);
  if (!peer_.settings.bans || !id || peer_.settings.bans->holds(*id)) return;
  const auto why = std::string(how) + ", " + std::to_string(offences_) + " times";
  const auto problem = peer_.settings.bans->add(*id, peer_.listed().name + ": " + why);

  if (!problem.empty()) peer_.report("its ban ends with this run: " + problem);
}

bool peer_gate::take_rejection(const messages::dispatch& what) {
  const auto* posted = std::get_if<messages::posting>(&what);
  const auto why = posted == nullptr ? std::nullopt : rejection_in(*posted);
  if (!why && !rejected_there_) return false;
  if (auto* own = peer_.counted()) {
    own->connected = why ? 0 : 1;
    own->bans_this_host = why && why->why == rejection::kind::banned ? 1 : 0;
  }
  if (!why) peer_.report("admits this host now");
  if (why && (!rejected_there_ || rejected_there_->why != why->why)) peer_.report(to_string(*why));
  rejected_there_ = why;
  return why.has_value();
}

rejection peer_gate::reject_release() {
  const std::string keys = "the release, which is before 0.5.0";
  count(peer_.totals().failures[connection_failure::settings]);
  if (std::exchange(mismatch_, keys) != keys) {
    peer_.report(
        "is rejected: it runs a release before 0.5.0; upgrade all hosts to 0.5.0 first, or stop "
        "them all and upgrade them together",
        run_cause::host_rejected);
    if (peer_.settings.on_mismatch) peer_.settings.on_mismatch(peer_.listed().name, keys);
  }
  return {rejection::kind::other_settings, "this release is before 0.5.0; upgrade it"};
}

std::string peer_gate::announcement() {
  const auto rule = rule_settings(*peer_.run);
  has_told_earlier_defaults_ = rule.contains(earlier_defaults_setting);
  has_told_weighted_sums_ = peer_.run->weighted_sums && !shows_unweighted_sums(rule);
  const auto& binding = peer_.settings.binding;
  STARLING_ASSERT(inputs_ && binding, "a host without settings announces them");
  return inputs_->offers() + announced_settings(*binding) + to_lines(rule) + announced_runs();
}

bool peer_gate::has_new_rule() const {
  if (has_told_weighted_sums_ && peer_.run->presence->has_unweighted_sums) return true;
  return peer_.settings.binding && !has_told_earlier_defaults_ && has_earlier_defaults(*peer_.run);
}

void peer_gate::follow_sums(const setting_map& theirs) {
  const auto& run = *peer_.run;
  if (!run.weighted_sums || peer_.listed().is_seat() || !shows_unweighted_sums(theirs) ||
      run.presence->has_unweighted_sums.exchange(true))
    return;
  peer_.report("has the secure sums of release 0.5.0, so all nodes weigh the same in this run");
}

/// A guest has no say in the rule.
void peer_gate::follow_defaults(const setting_map& theirs) {
  const auto& run = *peer_.run;
  std::string values;
  if (has_new_default(run.options, rule_key)) values = "hosts.continue_with: quorum";
  if (has_new_default(run.options, agreed_model_key))
    values.append(values.empty() ? "" : " and ").append("hosts.agree_on_model: false");
  if (values.empty() || peer_.listed().is_seat() || !shows_earlier_defaults(run.options, theirs) ||
      run.presence->has_earlier_defaults.exchange(true))
    return;
  peer_.report("has the defaults of release 0.5.0, so this run has " + values);
}

/// The hosts of a federated program compare their settings in its own protocol.
bool peer_gate::accept_without_settings() {
  if (!peer_.settings.binding || peer_.run->options.program.enabled()) return true;
  rejected_here_ = reject_release();
  return false;
}

std::string peer_gate::present_run() const {
  const auto& run = *peer_.run;
  if (!run.agreement || !run.counters) return {};
  const auto agreed = run.counters->run_id.load();
  return run_label(agreed ? *agreed : run_id_of(settings_of_run(run), run.agreement->nonce),
                   run.options.rounds.max);
}

std::string peer_gate::announced_runs() const {
  const auto present = present_run();
  if (present.empty() || !peer_.run->options.checkpoint.automatic) return {};
  setting_map runs{{present_run_setting, present}};
  const auto& finished = peer_.settings.finished_runs;
  if (!finished.empty() && finished.back() != present) runs[finished_run_setting] = finished.back();
  return to_lines(runs);
}

/// To continue a run that has a signed result would give it a second one.
std::string peer_gate::refuse_finished_run(setting_map theirs) {
  const auto present = present_run();
  const auto& other = theirs[present_run_setting];
  if (present.empty() || other == present) return {};
  if (std::ranges::count(peer_.settings.finished_runs, other) > 0)
    return "is rejected: it continues a run that has finished";
  if (theirs[finished_run_setting] != present) return {};
  if (!std::exchange(has_finished_, true) && peer_.run->presence)
    ++peer_.run->presence->have_finished;
  return "has finished the run that this host continues; take its signed result with `starling "
         "export --format result`";
}

bool peer_gate::accept_settings(const std::string& lines) {
  auto announced = settings_in(lines);
  if (!announced.contains(healing_setting)) {
    rejected_here_ = reject_release();
    return false;
  }
  if (!peer_.settings.binding) return true;
  const auto& own = *peer_.settings.binding;
  auto keys = binding_differences(own, lines);
  if (keys.empty() && !peer_.here().is_seat() && !peer_.listed().is_seat())
    keys = rule_difference(*peer_.run, announced);
  if (const auto why = refuse_finished_run(announced); !why.empty()) {
    if (std::exchange(mismatch_, why) != why) peer_.report(why, run_cause::host_rejected);
    rejected_here_ = rejection{rejection::kind::other_settings};
    return false;
  }
  const bool is_news = std::exchange(mismatch_, keys) != keys;
  other_list_.clear();
  if (own.contains(host_list_setting) && announced.contains(host_list_setting) &&
      announced[host_list_setting] != own.at(host_list_setting))
    other_list_ = announced[host_list_setting];
  if (!other_list_.empty()) {
    const auto number = [](const std::string& label) {
      return std::to_string(number_in_label(label));
    };
    if (is_news) {
      peer_.report("runs list " + number(other_list_) + " of the hosts, and this host list " +
                   number(own.at(host_list_setting)) +
                   "; the folder with the earlier one needs the new swarm.yaml and hosts.signed");
    }
    rejected_here_ = rejection{rejection::kind::other_settings};
    return false;
  }
  if (keys.empty()) {
    follow_defaults(announced);
    follow_sums(announced);
    return true;
  }
  count(peer_.totals().failures[connection_failure::settings]);
  const auto& options = peer_.run->options;
  const char* remedy =
      !options.defaults.applied.empty() && shows_earlier_defaults(options, announced)
          ? "; if it runs the same file with the defaults of release 0.5.0, state its values here"
          : "";
  if (is_news)
    peer_.report("is rejected, its settings differ in " + keys + remedy, run_cause::host_rejected);
  if (is_news && peer_.settings.on_mismatch) peer_.settings.on_mismatch(peer_.listed().name, keys);
  rejected_here_ = rejection{rejection::kind::other_settings};
  return false;
}

bool peer_gate::accept_inputs(const input_comparison::findings& found) {
  using finding = input_comparison::finding;
  const auto& settings = peer_.settings;
  const auto before = std::exchange(reported_inputs_, found);
  if (found.script == finding::different && before.script != found.script) {
    peer_.report("its script, or a module that it imports, differs from this host's",
                 run_cause::code_warning);
  }
  if (found.data == finding::unknown && before.data != found.data &&
      settings.sharing == data_sharing::one_copy) {
    peer_.report("does not compare its data; if it reads data.path, it needs the same copy",
                 run_cause::settings_differ);
  }
  has_other_data_ = found.data == finding::conflicting;
  if (!has_other_data_) return true;
  count(peer_.totals().failures[connection_failure::settings]);
  rejected_here_ = rejection{rejection::kind::other_settings, "the data"};
  if (before.data == found.data) return false;
  peer_.report(
      settings.sharing == data_sharing::differs
          ? "is rejected: the hosts' data differ, and it takes them for one copy; begin a new run "
            "at all hosts"
          : "is rejected: its data differ, and the run has begun on one shared copy; "
            "give all hosts that copy, or begin a new run at all hosts",
      run_cause::host_rejected);
  if (settings.on_mismatch) settings.on_mismatch(peer_.listed().name, "the data");
  return false;
}

}  // namespace starling::actors
