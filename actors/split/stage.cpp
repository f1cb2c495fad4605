#include "actors/split/stage.hpp"

#include <bit>
#include <numeric>

#include "actors/core/adversary/adversary.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/split/split_plan.hpp"
#include "actors/split/stage_checkpoints.hpp"

namespace starling::actors {

using messages::node_id;
using messages::stage_checkpoint;
using messages::time_point;

stage::stage(stage_context& context, std::shared_ptr<const plan> shared, std::size_t incarnation)
    : of_(&context),
      plan_(std::move(shared)),
      incarnation_(incarnation),
      is_only_pipeline_(pipelines_of(plan_->options) == 1),
      work_(work_of_stages(plan_->options)),
      peers_(context.node, plan_->options.split.parts,
             context.own.split->process_number + context.starts++) {}

void stage::start(time_point now, effects& out) {
  counted_until_ = moved_at_ = now;
  peers_.announce(true, out);
  has_asked_to_wake_ = out.again = true;
}

void stage::hear(const messages::letter& what, time_point now, effects& out) {
  if (has_stopped_) return;
  if (!peers_.has(what.from) && !holder_) {
    if (early_.size() < 4 * plan_->options.nodes) early_.push_back(what);
    return;
  }
  if (!counted_until_) return;
  count_time(now);
  if (!peers_.has(what.from)) {
    holder_->hear(what, now, out);
  } else if (const auto* status = std::get_if<messages::stage_status>(&what.what)) {
    hear_status(what.from, *status, now, out);
  } else if (const auto* packet = std::get_if<messages::stage_packet>(&what.what)) {
    hear_packet(what.from, *packet);
  }
  out.again = true;
  conclude_step(now, out);
}

void stage::hear_status(node_id from, const messages::stage_status& status, time_point now,
                        effects& out) {
  const auto attempt = peers_.attempt();
  if (peers_.hear(from, status)) moved_at_ = now;
  if (peers_.attempt() != attempt && is_only_pipeline_) {
    if (std::exchange(pass_, std::nullopt)) of_->made.model->end();
    holder_.reset();
    next_pass_ = peers_.own().completed = 0;
    peers_.own().checkpoints = usable_checkpoints();
  } else if (peers_.attempt() != attempt) {
    has_lost_stage_ = pass_.has_value();
    peers_.own().completed = 0;
  }
  update_status();
  if (status.asks) peers_.answer(from, now, out);
}

void stage::hear_packet(node_id from, const messages::stage_packet& packet) {
  const auto* first = task();
  if (from != peers_.neighbour(packet.what == messages::stage_packet::gradients) ||
      packet.attempt != peers_.attempt() || !peers_.own().ready ||
      pass_number(packet) != pass_number(*first))
    return;
  if (!pass_ && of_->part > 0) begin_pass(*first);
  if (pass_) pass_->take(packet);
}

void stage::wake(time_point now, effects& out) {
  if (has_stopped_) return;
  count_time(now);
  has_asked_to_wake_ = false;
  if (busy_until_ <= now) busy_until_.reset();
  if (holder_) {
    holder_->wake(now, out);
    for (const auto& letter : std::exchange(early_, {})) holder_->hear(letter, now, out);
  }
  if (const auto* first = task();
      first != nullptr && incarnation_ == 0 && plan_->roster().crashes(of_->node, first->round)) {
    throw std::runtime_error("node " + std::to_string(of_->node.value) + " crashes in round " +
                             std::to_string(first->round.value) + ", as its faults ask");
  }
  update_status();
  try {
    if (busy_until_) {
      ask_at_.reset();
    } else if (!out.letters.empty() || !unsent_.empty()) {
      out.again = true;
    } else if (act(now, out)) {
      out.again = has_acted_ = true;
      ask_at_.reset();
    } else {
      wait(now, out);
    }
  } catch (const std::runtime_error& why) {
    // Of a file or a script, which a restart would not mend.
    stop(why.what(), out);
  }
  conclude_step(now, out);
}

std::optional<time_point> stage::next_deadline() const {
  if (has_stopped_) return std::nullopt;
  return messages::earlier(busy_until_ ? busy_until_ : ask_at_,
                           holder_ ? holder_->next_deadline() : std::nullopt);
}

bool stage::act(time_point now, effects& out) {
  if (!holder_) {
    const auto own = is_only_pipeline_ ? std::vector<stage_checkpoint>() : usable_checkpoints();
    const auto from = is_only_pipeline_ ? peers_.common_checkpoint()
                      : own.empty()     ? stage_checkpoint{}
                                        : own.back();
    if (from) begin_from(*from);
    return from.has_value();
  }
  const auto* first = task();
  if (first == nullptr) return false;
  const auto number = pass_number(*first);
  if (const auto fault = pass_ ? pass_->failure() : std::nullopt) {
    give_up("node " + std::to_string(peers_.neighbour(fault->of_next).value) + " has sent " +
                (fault->what == pipeline_pass::fault::out_of_order
                     ? "a packet out of order"
                     : "values that are not finite or have the wrong size; if the training has "
                       "diverged, lower its learning rate or set strategy.clip"),
            out);
  } else if (!peers_.own().ready || (pass_ && pass_->result()) || has_lost_stage_ ||
             peers_.has_skipped(number) ||
             (!is_only_pipeline_ && is_pipeline_broken(*plan_, of_->pipeline) &&
              (first->evaluates || can_others_go_on()))) {
    end_task(out);
  } else if (pass_) {
    was_busy_ = pass_->work(unsent_);
    if (was_busy_ && plan_->work) plan_->work->assume_working(of_->node, work_tracker::grace);
    if (const auto took = of_->made.model->take_simulated_time(); took.count() > 0)
      busy_until_ = now + took;
    return was_busy_;
  } else if (of_->part == 0 && peers_.are_ready(number)) {
    begin_pass(*first);
  } else {
    return false;
  }
  return true;
}

void stage::wait(time_point now, effects& out) {
  const bool needs_others = !holder_ || task() != nullptr;
  if (!needs_others || any_working(*plan_) || (plan_->presence && plan_->presence->held()))
    moved_at_ = now;
  if (!needs_others) return ask_at_.reset();
  const auto& o = plan_->options;
  if (o.rounds.deadline.count() > 0 &&
      now - moved_at_ > o.hosts.return_within + o.rounds.deadline) {
    out.again = has_acted_ = true;
    return give_up("a stage has not answered within hosts.return_within", out,
                   {peers_.neighbour(false), peers_.neighbour(true)});
  }
  if (ask_at_ > now) return;
  if (std::exchange(ask_at_, now + pipeline_peers::ask_after)) peers_.announce(true, out);
}

void stage::update_status() {
  const auto* first = task();
  auto& own = peers_.own();
  const auto number = first != nullptr ? pass_number(*first) : next_pass_;
  own.round = {number / 2};
  own.evaluates = number % 2 == 1;
  own.ready =
      first != nullptr && (first->evaluates ? first->closed.evaluated : !holder_->is_outdated());
  own.lacks_forward = pass_ ? pass_->lacks(false) : 0;
  own.lacks_backward = pass_ ? pass_->lacks(true) : 0;
}

void stage::conclude_step(time_point now, effects& out) {
  if (busy_until_ <= now) {
    for (auto& packet : std::exchange(unsent_, {})) peers_.send(std::move(packet), out);
  }
  update_status();
  peers_.announce(false, out);
  // Each further wake-up in the mailbox would put a computation before the next packet.
  out.again = out.again && !std::exchange(has_asked_to_wake_, true);
}

void stage::count_time(time_point now) {
  const std::chrono::duration<double> passed = now - *std::exchange(counted_until_, now);
  if (std::exchange(has_acted_, false) || was_busy_) moved_at_ = now;
  if (of_->reported < plan_->last_round())
    (was_busy_ ? of_->busy_seconds : of_->idle_seconds) += passed.count();
  was_busy_ = busy_until_ > now;
}

std::vector<stage_checkpoint> stage::usable_checkpoints() const {
  // A host's own file may name an earlier round than the other hosts still have.
  const auto latest = plan_->home && is_only_pipeline_ ? plan_->last_round() : of_->reported;
  auto all = checkpoints_of(*of_, std::min(latest, plan_->last_round() - 1));
  while (all.size() > pipeline_peers::checkpoints_max) all.erase(all.begin());
  return all;
}

void stage::begin_from(stage_checkpoint saved) {
  member_report from;
  if (saved.round.value > 0) {
    from = restore_stage(*of_, saved);
  } else {
    from.model = of_->made.model->reset();
  }
  if (is_only_pipeline_ && saved.round.value < of_->reported) {
    of_->warn(
        run_cause::began_again,
        "a stage has restarted, so the pipeline goes back to " +
            (saved.round.value > 0 ? "its checkpoint of round " + std::to_string(saved.round.value)
                                   : "round 1: its stages have no checkpoint in common "
                                     "(checkpoint.every, --resume)"));
  }
  of_->has_optimizer = true;
  batches_.reset();
  holder_.emplace(*of_, plan_, std::move(from), is_only_pipeline_ ? 0 : incarnation_);
}

void stage::begin_pass(const stage_task& first) {
  const auto& o = plan_->options;
  pass_terms terms{.part = of_->part,
                   .parts = o.split.parts,
                   .round = first.round,
                   .evaluates = first.evaluates,
                   .attempt = peers_.attempt(),
                   .seed = messages::substream(o.seed, "pipeline", of_->pipeline),
                   .activations = of_->activations,
                   .examples_max = micro_batch_size(work_),
                   .micro_batches = work_.micro_batches,
                   .clip = work_.clip,
                   .compression = *messages::parse_chain(o.split.compression),
                   .rows = of_->made.train};
  if (of_->part == 0) terms.next_batch = batches_for(first);
  if (plan_->lies(of_->node) && first.round >= o.adversaries.from_round) {
    const auto how = attack_of_stages(o, of_->own);
    terms.forge = [how, known = conspirator::of(o, of_->node).begin(first.round, how->name())](
                      messages::tensor honest) mutable {
      known.base = messages::tensor(honest.size());
      known.honest = std::move(honest);
      return how->forge(known).value_or(known.base);
    };
  }
  plan_->live.gate->begun(first.round);
  peers_.forget_packets();
  of_->made.model->begin(first.round, first.evaluates, first.parameters);
  terms.generates = generates_in(first);
  if (terms.generates)
    of_->made.model->begin_text({o.split.prompt, o.split.tokens, o.split.temperature, o.seed});
  pass_.emplace(std::move(terms), *of_->made.model);
}

bool stage::generates_in(const stage_task& task) const {
  return of_->part == 0 && task.evaluates && task.round.value == plan_->last_round() &&
         !plan_->options.split.prompt.empty();
}

/// The batches of an unsplit node with the pipeline's number. They follow from the round alone.
std::function<std::vector<std::uint32_t>()> stage::batches_for(const stage_task& first) {
  const auto& o = plan_->options;
  if (first.evaluates) {
    const auto all = of_->made.held_out;
    std::vector<std::uint32_t> rows(
        o.evaluation.samples == 0 ? all : std::min(all, o.evaluation.samples));
    for (std::size_t k = 0; k < rows.size(); ++k) {
      const auto spread = (2 * k + 1) * all / (2 * rows.size());
      rows[k] = static_cast<std::uint32_t>(o.held_out.is_stored_run ? k : spread);
    }
    return [rows]() mutable { return std::exchange(rows, {}); };
  }
  if (!o.split.train) return [] { return std::vector<std::uint32_t>(); };
  if (!batches_) {
    batches_.emplace(of_->made.train, work_.batch,
                     messages::substream(o.seed, "batches", of_->pipeline));
    batches_drawn_ = 0;
  }
  const auto steps =
      work_.local_epochs > 0 ? work_.local_epochs * batches_->per_epoch() : work_.local_steps;
  for (; batches_drawn_ < (first.round.value - 1) * steps; ++batches_drawn_) batches_->next();
  return [this, end = first.round.value * steps]() -> std::vector<std::uint32_t> {
    if (batches_drawn_ >= end) return {};
    ++batches_drawn_;
    const auto rows = batches_->next();
    return {rows.begin(), rows.end()};
  };
}

void stage::end_task(effects& out) {
  auto done = std::move(holder_->tasks().front());
  holder_->tasks().pop_front();
  next_pass_ = pass_number(done) + 1;
  const bool is_same_attempt = !std::exchange(has_lost_stage_, false);
  const auto pass = std::exchange(pass_, std::nullopt);
  auto trained = pass ? of_->made.model->end() : messages::tensor();
  const bool is_complete = pass && pass->result();
  const auto figures = is_complete ? *pass->result() : pass_figures();
  if (is_complete && is_same_attempt) peers_.own().completed = pass_number(done);
  if (!done.evaluates) {
    if (is_complete) {
      of_->micro_batches += pass->micro_batches();
      plan_->counters->samples_worked += pass->examples();
      trained_round_ = done.round;
    }
    if (is_only_pipeline_) tag_ = std::bit_cast<std::uint64_t>(figures.loss);
    return holder_->propose(is_complete ? std::move(trained) : std::move(done.parameters), figures);
  }
  if (done.round.value == plan_->last_round() && holder_->has_lost_progress()) {
    const auto other_holder = (of_->node.value + plan_->options.split.parts) % plan_->options.nodes;
    return stop("a stage has restarted, and no other holder of its part has answered", out,
                {{static_cast<std::uint32_t>(other_holder)}});
  }
  if (is_complete && generates_in(done)) of_->on_text(of_->made.model->text());
  auto& report = done.closed;
  const bool saves = of_->own.split->store && plan_->checkpointed(done.round);
  if (saves) save_stage(*of_, {done.round, tag_}, done.parameters, report);
  if (done.round.value <= of_->reported) {
    const auto& tell = of_->own.split->on_news;
    if (tell && (plan_->home || of_->part == 0))
      tell("split: round " + std::to_string(done.round.value) + " has been repeated");
    return;
  }
  if (!is_only_pipeline_)
    of_->rounds_skipped +=
        done.round.value - of_->reported - (trained_round_ == done.round ? 1 : 0);
  of_->reported = done.round.value;
  report.memory = report.extras = std::vector<std::byte>();
  if (!saves) report.state.clear();
  report.loss = figures.loss;
  report.accuracy = figures.accuracy;
  out.reports.push_back(std::move(report));
}

void stage::give_up(const std::string& why, effects& out, std::vector<node_id> missing) {
  if (!can_others_go_on()) return stop(why, out, std::move(missing));
  of_->warn(run_cause::silent_node,
            "pipeline " + std::to_string(of_->pipeline) + " skips rounds: " + why);
  end_task(out);
}

void stage::stop(const std::string& why, effects& out, std::vector<node_id> missing) {
  has_stopped_ = true;
  auto& report = out.reports.emplace_back();
  report.member = of_->node;
  report.round = {of_->reported + 1};
  report.what = member_report::kind::stopped;
  report.missing = std::move(missing);
  report.failure = "pipeline " + std::to_string(of_->pipeline) + " cannot go on: " + why;
}

bool stage::can_others_go_on() const {
  for (std::size_t i = 0; i < pipelines_of(plan_->options); ++i) {
    if (i != of_->pipeline && !is_pipeline_broken(*plan_, i)) return true;
  }
  return false;
}

const stage_task* stage::task() {
  return holder_ && !holder_->tasks().empty() ? &holder_->tasks().front() : nullptr;
}

}  // namespace starling::actors
