// What a node saves for checkpoints and snapshots, and how it resumes.

#include "actors/core/checkpoint/archive.hpp"

#include <limits>
#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/checkpoint/save_schedule.hpp"
#include "actors/core/node/node.hpp"
#include "actors/core/plan/plug_ins.hpp"

namespace starling::actors {

void node::save_into(member_report& report) {
  if (!saves_after(*plan_, number_, saved_)) return;
  save_state(report);
  report.memory = jury_->memory();
  report.extras = write_extras({number_, jury_->rule_round()}, [this](archive& a) {
    a(drawn_, best_);
    if (shards_ && shards_->aggregator().has_lasting_state()) {
      shards_->aggregator().exchange_lasting(a);
    }
  });
}

bool node::restore() {
  const checkpoint& from = *plan_->resumed;
  const auto head = read_extras(*plan_, id_, [this](archive& a) {
    a(drawn_, best_);
    if (!a.has_more() || a.failed()) return;
    if (!shards_) {
      throw invalid_swarm("--resume",
                          "the checkpoint holds the server optimizer's state by shards, but this "
                          "run exchanges whole updates; resume it with the same hosts.compression");
    }
    shards_->aggregator().exchange_lasting(a);
  });
  const bool saved = resume(head.saved_in);
  if (recovery_ && saved) recovery_->own = head.saved_in;
  if (saved && voting_) voting_->body.restore(adopted_, strategy_->parameters());
  if (saved && !from.memories.empty()) jury_->recall(from.memories[id_.value], head.rule_from);
  // An old model would pull the others' mean back, so the node first adopts theirs. Voters catch up
  // by their decisions, and an old best point does no harm.
  const bool recent = saved && head.saved_in.value + rounds_apart_max >= from.round.value;
  const bool away = plan_->roster().away(id_, messages::round_number{from.round.value + 1});
  return recent || away || voting_ || asynchronous() || plan_->best_wins();
}

void node::exchange(archive& a) {
  participant::exchange(a);
  // The top bits of the last field say that more follows than earlier snapshots have.
  constexpr auto more = std::size_t{1} << (std::numeric_limits<std::size_t>::digits - 1);
  constexpr auto late = more >> 1U;
  constexpr auto silent = more >> 2U;
  if (!round_.silent_marks().empty() || !jury_->spared_last().empty()) held_for_liars_ |= silent;
  if (!used_updates_.empty()) held_for_liars_ |= more;
  if (!late_distances_.empty()) held_for_liars_ |= late;
  a(saved_fields(*this));
  if ((held_for_liars_ & more) != 0) a(used_updates_.edit());
  if ((held_for_liars_ & late) != 0) a(late_distances_.edit());
  if ((held_for_liars_ & silent) != 0) a(round_.silent_marks().edit(), jury_->spared_last().edit());
  held_for_liars_ &= ~(more | late | silent);
  if (shards_) a(*shards_);
  if (bucket_) a(*bucket_);
}

}  // namespace starling::actors
