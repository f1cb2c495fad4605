#include "actors/core/checkpoint/resume.hpp"

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "actors/core/checkpoint/last_result.hpp"
#include "actors/core/checkpoint/live_changes.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/types/blake3.hpp"
#include "messages/types/octets.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;

namespace {

[[noreturn]] void reject_checkpoint(const std::string& why,
                                    run_cause cause = run_cause::other_checkpoint) {
  throw invalid_swarm("--resume", why, {cause});
}

/// Restores a node's strategy on trial; returns what follows it: the memory of a liar's attack.
std::vector<double> restore_on_trial(const plan& run, node_id node) {
  optimizers::state s(run.resumed->states[node.value], run.resumed->rest_of(node.value));
  round_number adopted;
  s.exchange(adopted);
  run.strategies(node)->exchange(s);
  std::vector<double> learned(run.lies(node) ? s.left() / sizeof(double) : 0);
  s.exchange(learned);
  if (s.broken()) reject_checkpoint("it belongs to another swarm");
  return learned;
}

void check_rounds_left(const plan& run) {
  if (run.rounds_before() < run.options.rounds.max || result_in_checkpoint(run)) return;
  throw invalid_swarm("rounds.max", "the checkpoint is from round " +
                                        std::to_string(run.rounds_before()) +
                                        ": nothing is left to do");
}

bool note_has_changed(const plan& run, const std::string& name) {
  const auto then = run.resumed->note(name);
  const auto now = run.checkpoint_notes.find(name);
  return !then.empty() && now != run.checkpoint_notes.end() && now->second != then;
}

void continue_from_model(plan& run, const std::string& change, run_cause cause) {
  check_rounds_left(run);
  const auto& from = *run.resumed;
  auto last = progress_of(from).value_or(saved_progress{}).best_point;
  if (run.has_variate && 2 * last.model.size() == run.initial.size()) {
    auto with_fresh_variate = run.initial;
    std::ranges::copy(last.model.values(), with_fresh_variate.mutate().begin());
    last.model = std::move(with_fresh_variate);
  }
  if (last.model.empty() || run.best_wins()) {
    reject_checkpoint(
        change + ", and it holds no model to continue from; begin a new run with --start-from",
        cause);
  }
  if (run.dimension != 0 && last.model.size() != run.dimension) {
    reject_checkpoint(change + ", and the model's parameters from " +
                          std::to_string(last.model.size()) + " to " +
                          std::to_string(run.dimension) +
                          ", as with other categories or gaps; begin a new run with --start-from",
                      cause);
  }
  run.warn(cause, change + ": the run continues from the model of round " +
                      std::to_string(last.round) + ", with fresh optimizer states");
  auto reduced = std::make_shared<checkpoint>(
      checkpoint{from.round, std::vector<std::vector<std::byte>>(run.graph->members())});
  reduced->host = from.host;
  reduced->notes = from.notes;
  reduced->fallback_model = last.model;
  run.resumed = std::move(reduced);
}

void check_checkpoint_shape(const plan& run) {
  const checkpoint& from = *run.resumed;
  const auto members = run.graph->members();
  for (const auto* by_member : {&from.memories, &from.extras}) {
    if (!by_member->empty() && by_member->size() != members) {
      reject_checkpoint("it belongs to another swarm");
    }
  }
  if (from.states.size() != members) {
    reject_checkpoint("it has " + std::to_string(from.states.size()) +
                      " members, and this swarm has " + std::to_string(members));
  }
  check_rounds_left(run);
  if (!progress_of(from)) reject_checkpoint("it is cut or damaged");
  if (from.host.empty() && std::ranges::all_of(from.states, std::ranges::empty)) {
    reject_checkpoint("it holds no state of any member");
  }
  const auto nodes = std::span(from.states).first(run.options.nodes);
  const auto first = std::ranges::find_if(nodes, [](const auto& n) { return !n.empty(); });
  if (first == nodes.end() || run.split) return;
  restore_on_trial(run, node_id{static_cast<std::uint32_t>(first - nodes.begin())});
}

/// Each liar saved the attack as it was when that liar last sent an update; the latest counts.
void restore_attack(plan& run) {
  if (!run.eavesdropper || run.eavesdropper->memory().empty()) return;
  std::optional<std::vector<double>> latest;
  for (std::uint32_t i = 0; i < run.options.nodes; ++i) {
    if (!run.lies({i}) || run.resumed->states[i].empty()) continue;
    const auto learned = restore_on_trial(run, node_id{static_cast<std::uint32_t>(i)});
    if (!latest || *latest < learned) latest = learned;
  }
  if (!latest) return;
  run.eavesdropper = run.eavesdropper->recall(*latest);
  if (!run.eavesdropper) reject_checkpoint("it does not say what its adversaries had learned");
}

}  // namespace

void record_data(plan& run, const optimizers::dataset& train) {
  const auto& o = run.options;
  if (!o.checkpoint.enabled() && !run.resumed) return;
  // A fingerprint would confirm a guess of the rows.
  if (o.privacy.enabled() && !o.seals_checkpoints()) return;
  const auto fingerprint = [](const auto& values) {
    return messages::to_hex(messages::blake3(std::as_bytes(std::span(values))));
  };
  run.checkpoint_notes["rows"] = std::to_string(train.size());
  run.checkpoint_notes["inputs"] = fingerprint(train.inputs);
  run.checkpoint_notes["labels"] = fingerprint(train.targets);
}

void prepare_resume(plan& run) {
  if (!run.resumed) return;
  if (const auto change = run.resumed->note(changed_sites_note); !change.empty()) {
    const bool has_model =
        !progress_of(*run.resumed).value_or(saved_progress{}).best_point.model.empty();
    if (has_model || !run.options.hosts.needs_majority() || run.options.privacy.enabled())
      return continue_from_model(run, change, run_cause::sites_changed);
    run.warn(
        run_cause::sites_changed,
        change + ", and the checkpoint holds no model: this host takes the state from the others");
    run.resumed = nullptr;
    return;
  }
  if (run.resumed->notes.contains(live_changes_note)) run.checkpoint_notes[live_changes_note] = "";
  if (note_has_changed(run, "rows")) {
    return continue_from_model(run,
                               "the training rows have changed from " + run.resumed->note("rows") +
                                   " in the checkpoint to " + run.checkpoint_notes["rows"],
                               run_cause::data_changed);
  }
  if (note_has_changed(run, "labels"))
    run.warn(run_cause::data_changed,
             "the labels of the training data have changed since the checkpoint");
  if (note_has_changed(run, "inputs"))
    run.warn(
        run_cause::data_changed,
        "the inputs of the training data, or their scaling, have changed since the checkpoint");
  check_checkpoint_shape(run);
  restore_attack(run);
}

void check_resumed_host(const plan& run) {
  if (!run.resumed) return;
  const checkpoint& from = *run.resumed;
  if (!from.host.empty() && from.host != host_name(run)) {
    reject_checkpoint("it belongs to another host, '" + from.host +
                      "', and holds only its members");
  }
  if (from.version < 3 && !run.is_whole(from.states, from.round)) {
    reject_checkpoint("it belongs to another host");
  }
}

std::string host_name(const plan& run) {
  return run.home ? run.options.hosts.list[run.home->here()].name : std::string();
}

std::optional<saved_progress> progress_of(const checkpoint& from) {
  saved_progress read;
  if (from.progress.empty()) return read;
  archive a(from.progress);
  a(read);
  if (a.has_more()) a(read.best.personal_models);
  if (a.has_more()) a(read.before_absence.emplace());
  return a.complete() ? std::optional(read) : std::nullopt;
}

std::vector<std::byte> write_extras(extras_head head, const extras_rest& rest) {
  archive a;
  a(head);
  if (rest) rest(a);
  return a.take();
}

extras_head read_extras(const plan& run, node_id member, const extras_rest& rest) {
  const checkpoint& from = *run.resumed;
  extras_head head{from.round, from.round};
  if (from.extras.empty() || from.extras[member.value].empty()) return head;
  archive a(from.extras[member.value], run.graph->members());
  a(head);
  if (rest) rest(a);
  if (!a.complete()) reject_checkpoint("the checkpoint belongs to another swarm");
  return head;
}

}  // namespace starling::actors
