#include "actors/edge/gateway/gateway_driver.hpp"

#include "actors/core/external/topics_driver.hpp"
#include "actors/core/plan/plan.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;

gateway::gateway(std::shared_ptr<const swarm_options> swarm, const optimizers::small_mlp& net)
    : swarm_(std::move(swarm)),
      net_(net),
      has_only_boards_(swarm_->radio.agents.size() == swarm_->nodes),
      watch_(watch_options()) {}

training_watch::options gateway::watch_options() const {
  const auto deadline = swarm_->rounds.deadline;
  return {.wait_max = deadline * static_cast<std::int64_t>(swarm_->rounds.deadlines_missed_max),
          .news_lifetime = deadline + swarm_->hosts.silence_max};
}

void gateway::attach(gateway_lines lines) {
  channels_ = lay_out_channels(*swarm_, net_, std::move(lines));
  for (std::size_t i = 0; i < channels_.size(); ++i) {
    for (const auto& report : channels_[i].reports()) boards_[report.board] = {i};
  }
  for (const auto& entry : boards_) watch_.note(entry.first, board_activity::idle);
}

void gateway::connect(environment actors) {
  const std::scoped_lock lock(mutex_);
  actors_ = std::make_shared<const environment>(std::move(actors));
}

void gateway::disconnect() {
  const std::scoped_lock lock(mutex_);
  actors_.reset();
  hosts_.reset();
}

template <class Change>
void gateway::update(Change change) {
  std::vector<node_id> released;
  std::unique_lock lock(mutex_);
  const auto before = watch_.trained();
  change();
  bool awaits = false;
  for (const auto& [board, slot] : boards_) {
    if (!has_only_boards_ || slot.open_round <= before) continue;
    if (slot.open_round > watch_.trained()) {
      awaits = true;
    } else {
      released.push_back(board);
    }
  }
  awaits_training_ = awaits;
  const auto actors = actors_;
  lock.unlock();
  if (actors) std::ranges::for_each(released, actors->wake);
}

void gateway::share_progress(std::shared_ptr<topics> hosts, const std::string& own_host) {
  auto options = watch_options();
  for (const auto& host : swarm_->hosts.list) {
    if (host.nodes > 0 && host.name != own_host) options.other_gateways.push_back(host.name);
  }
  if (!has_only_boards_ || boards_.empty() || options.other_gateways.empty()) return;
  update([&] {
    watch_ = training_watch(std::move(options));
    for (const auto& entry : boards_) watch_.note(entry.first, board_activity::idle);
    hosts_ = hosts;
  });
  hosts->subscribe<gateway_progress>(
      gateway_progress_topic,
      [weak = weak_from_this()](std::string_view host, const gateway_progress& news) {
        if (const auto self = weak.lock())
          self->update([&] { self->watch_.hear(std::string(host), news, self->clock_); });
      });
}

void gateway::publish_progress() {
  std::unique_lock lock(mutex_);
  const auto hosts = hosts_;
  const auto progress = watch_.progress();
  lock.unlock();
  if (hosts) hosts->publish(gateway_progress_topic, progress);
}

std::optional<messages::duration> gateway::serve(std::size_t channel, const board_order* order,
                                                 messages::duration now) {
  std::vector<board_report> reports;
  if (order != nullptr) channels_[channel].take(*order, now, reports);
  channels_[channel].step(now, reports);
  std::vector<node_id> waiting;
  std::unique_lock lock(mutex_);
  clock_ = std::max(clock_, now);
  for (auto& report : reports) {
    auto& slot = boards_.at(report.board);
    if (slot.open_round) waiting.push_back(report.board);
    if (slot.report && !report.update) report.update = std::move(slot.report->update);
    slot.report = std::move(report);
  }
  const auto actors = actors_;
  const bool publishes = hosts_ && channel == 0;
  lock.unlock();
  if (actors) std::ranges::for_each(waiting, actors->wake);
  const auto next = channels_[channel].next_deadline();
  if (!publishes) return next;
  if (now >= publish_at_) {  // nothing is kept for a host that connects later
    publish_progress();
    publish_at_ = now + swarm_->rounds.deadline / 8;
  }
  return std::min(publish_at_, next.value_or(publish_at_));
}

void gateway::send(board_order order) {
  std::shared_ptr<const environment> actors;
  auto& slot = boards_.at(order.board);
  update([&] {
    slot.open_round = order.round;
    if (slot.report) slot.report->rejection.reset();  // it was about an earlier order
    actors = actors_;
  });
  if (actors) actors->send(slot.channel, std::move(order));
}

std::optional<board_report> gateway::take_report(node_id board) {
  const std::scoped_lock lock(mutex_);
  return std::exchange(boards_.at(board).report, std::nullopt);
}

void gateway::note(node_id board, board_activity activity) {
  const std::scoped_lock lock(mutex_);
  watch_.note(board, activity);
}

void gateway::note_training(round_number round) {
  bool is_news = false;
  update([&] {
    is_news = round > watch_.progress().trained;
    watch_.note_training(round);
  });
  if (is_news) publish_progress();
}

bool gateway::counts(round_number round) const {
  const std::scoped_lock lock(mutex_);
  return !has_only_boards_ || watch_.trained() >= round;
}

training_watch::verdict gateway::judge(round_number round, messages::duration waited,
                                       messages::duration now) {
  std::unique_lock lock(mutex_);
  const auto verdict = watch_.judge(waited, now);
  if (verdict != training_watch::verdict::stop || failure_) return verdict;
  failure_ = {round};
  const auto actors = actors_;
  lock.unlock();
  if (actors) actors->stop_run();
  return verdict;
}

void gateway::end_round(node_id board) {
  update([&] { boards_.at(board).open_round.reset(); });
}

std::optional<board_failure> gateway::failure() const {
  const std::scoped_lock lock(mutex_);
  return failure_;
}

std::shared_ptr<gateway> gateway_of(const plan& run) {
  return std::dynamic_pointer_cast<gateway>(run.boards);
}

}  // namespace starling::actors
