// What ties the starts and the hosts of one run together.
#include <sodium.h>
#include <algorithm>
#include <cstdlib>
#include <map>
#include <mutex>

#include "actors/core/checkpoint/other_hosts.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/task/held_out_rule.hpp"
#include "deploy/library/state/changed_settings.hpp"
#include "deploy/library/state/model_fingerprints.hpp"
#include "deploy/library/state/swarm_identity.hpp"
#include "deploy/library/state/unfinished_run.hpp"
#include "deploy/library/whole_run.hpp"
#include "messages/text/hexadecimal.hpp"
#include "optimizers/core/models/partial_model.hpp"

namespace starling::deploy {

struct whole_run::rejected_hosts {
  std::mutex mutex;
  std::map<std::string, std::string> keys;  ///< By host.
};

void whole_run::reject_other_settings() {
  rejected_ = std::make_shared<rejected_hosts>();
  if (!wishes_.host) return;
  wishes_.host->on_mismatch = [rejected = rejected_](std::string_view host, std::string_view keys) {
    const std::scoped_lock lock(rejected->mutex);
    rejected->keys[std::string(host)] = keys;
  };
}

void whole_run::identify_run() {
  auto& run = ready_.run;
  auto lasting = binding_settings(options_);
  if (options_.hosts.needs_majority()) {  // a run keeps its id when hosts are added or removed
    for (const char* key :
         {"swarm.nodes", "hosts.sparse", "hosts.through_root", "topology.neighbours"})
      lasting.erase(key);
  }
  actors::agreement_terms terms{actors::to_lines(lasting),
                                run.resumed ? run.resumed->note("nonce") : ""};
  terms.quorum_settings = actors::to_lines(binding_settings(options_));
  terms.in_federation = !is_new_with_current_defaults_;
  terms.smallest_cell = wishes_.host ? wishes_.host->smallest_cell : 0;
  // A site sets it for its host: the rows that are sure to be of as many people as its policy asks.
  if (const char* rows = std::getenv("_STARLING_FIGURE_ROWS"))
    terms.smallest_cell =
        std::max<std::size_t>(terms.smallest_cell, std::strtoull(rows, nullptr, 10));
  if (sodium_init() < 0) throw std::runtime_error("libsodium cannot be used here");
  std::array<std::byte, 16> fresh{};
  randombytes_buf(fresh.data(), fresh.size());
  terms.process_nonce = messages::to_hex(fresh);
  if (!messages::is_lowercase_hex(terms.nonce, 32)) terms.nonce = terms.process_nonce;
  if (state_.host) {
    const auto self = actors::modules().identity_of(*state_.host);
    terms.key = {self, &self->signing()};
  }
  // Hosts need not start from the same personal layers, so they sign only the shared ones.
  if (part_ && !(options_.hosts.agree_on_model && actors::keeps_personal_layers(options_)))
    terms.whole_model = [part = part_](const messages::tensor& model) {
      return part->whole_of(model);
    };
  run.checkpoint_notes["nonce"] = terms.nonce;
  run.checkpoint_notes[actors::held_out_rule_note] = actors::held_out_rule_text(options_);
  if (auto text = fingerprints_.text(); !text.empty())
    run.checkpoint_notes[fingerprints_note] = std::move(text);
  if (!own_.fingerprints.empty())
    run.checkpoint_notes[model_fingerprints_note] = actors::to_lines(own_.fingerprints);
  if (wishes_.host)
    run.checkpoint_notes[actors::own_nodes_note] =
        actors::own_nodes_text(options_, wishes_.host->name);
  if (options_.defaults.set == default_set::current)
    run.checkpoint_notes[current_defaults_note] = "yes";
  for (auto& [path, value] : followed_settings(options_))
    run.checkpoint_notes[path] = std::move(value);
  if (!changes_.empty()) run.checkpoint_notes[changes_note] = changes_;
  run.checkpoint_notes["settings"] = actors::to_lines(trajectory_settings(options_));
  run.agreement = std::make_shared<const actors::agreement_terms>(std::move(terms));
  if (run.privacy) add_service(modules().forecast_privacy);
  if (state_.host && run.secure_keys && run.nodes_here() > 0)
    add_service(modules().keep_secure_sums);
  if (std::holds_alternative<rule::automatic>(options_.aggregation.rule)) {
    tell(run_news::kind::remark, "defence: " + actors::rule_text(run, {1}));
    if (run.liars_tolerated({1}) == 0) return;
    tell(run_news::kind::remark,
         options_.aggregation.threat == threat::backdoor
             ? "this defence stops most backdoors, but not reliably below twenty nodes; attacks on "
               "the accuracy cost more than without aggregation.threat"
             : "this defence does not stop backdoors; for those, set aggregation.threat: backdoor");
  }
}

void whole_run::add_rejected_hosts(run_result& result) {
  if (!rejected_) return;  // a federated program

  const std::scoped_lock lock(rejected_->mutex);
  for (const auto& [host, keys] : rejected_->keys) {
    result.warn(run_cause::host_rejected, std::string("host ")
                                              .append(host)
                                              .append(" was rejected: its settings differ in ")
                                              .append(keys));
  }
  const auto is_other = [&](const site_record& site) {
    return site.host != wishes_.host->name && (site.rounds > 0 || site.state == "finished");
  };
  if (!rejected_->keys.empty() && result.succeeded() && result.agreed &&
      std::ranges::none_of(result.agreed->record.sites, is_other)) {
    result.stopped_by = stop_reason::no_agreement;
    result.detail = "no other host has the settings of this one, so it has trained alone";
  }
}

}  // namespace starling::deploy
