#include "actors/network/host/host_healing.hpp"

#include <algorithm>

#include "actors/core/identity/host_defaults.hpp"
#include "actors/network/host/settings/host_counters.hpp"
#include "actors/network/membership/host_lists.hpp"
#include "messages/types/timer_table.hpp"

namespace starling::actors {
namespace {

constexpr auto read_lists_every = std::chrono::milliseconds(500);
/// With sparse links each report reaches all hosts, so changes are collected for this long.
constexpr auto flood_period = std::chrono::milliseconds(200);

}  // namespace

host_healing::host_healing(std::shared_ptr<const plan> shared, const host_settings& settings,
                           host_environment& io, attendance& others, posting_board& board)
    : plan_(std::move(shared)),
      settings_(&settings),
      io_(&io),
      others_(&others),
      board_(&board),
      here_(plan_->home->here()),
      root_(plan_->home->root()),
      ran_earlier_list_(plan_->lists && plan_->list_run_before > 0 &&
                        plan_->list_run_before < plan_->lists->latest().number),
      follows_earlier_list_(ran_earlier_list_) {
  plan_->presence->expects_restart = settings.expects_restart;
  if (!plan_->home->is_sparse()) told_.emplace();
  if (settings.read_lists && plan_->lists && plan_->options.hosts.needs_majority())
    read_lists_at_ = io.now();
}

void host_healing::connected(std::size_t host) {
  for (const auto& [author, report] : reports_) {
    if (author != host) io_->to_courier(host, report);
  }
}

bool host_healing::is_known(const messages::posting& report) const {
  const auto known = reports_.find(report.host);
  return report.host == here_ || (known != reports_.end() && known->second.number >= report.number);
}

attendance::notices host_healing::hear(const host_posted& said) {
  const auto& what = said.what;
  const auto report = decode_host_report(what.content, plan_->home->hosts());
  if (!report) return {};
  // The connection vouches for a direct report, also for a guest's.
  if (!plan_->home->is_sparse()) {
    if (what.host != said.host) return {};
  } else {
    if (board_->hear(what)) return {};
    send_to_all(reports_[what.host] = what, said.host);
  }
  follows_earlier_list_ = follows_earlier_list_ || report->ran_earlier_list;
  if (what.host == plan_->home->root()) {
    root_ = what.host;
    moved_ = report->moved;
  }
  // A host reports once it has its aggregators again, and calls before that were lost.
  must_call_again_ = must_call_again_ || (plan_->home->root() == here_ &&
                                          plan_->home->has_movable_aggregators(what.host));
  return others_->reported(what.host, *report, io_->now());
}

attendance::notices host_healing::wake() {
  const auto now = io_->now();
  if (!needs_majority(*plan_)) read_lists_at_.reset();
  if (!read_lists_at_ || now < *read_lists_at_) return {};
  read_lists_at_ = now + read_lists_every;
  const auto lists = settings_->read_lists();
  const auto& known = stored_ ? *stored_ : *plan_->lists;
  if (!lists || lists->all.size() <= known.all.size() || !extends(*lists, known)) return {};
  stored_ = lists;
  const bool was_held = others_->held();
  auto news = others_->store_list(
      label_of(lists->latest()),
      majorities_of(plan_->options, *lists, plan_->lists->latest().number), now);
  const bool is_short_of_hosts = was_held && !others_->may_change_list();
  news.insert(news.begin(), {plan_->options.hosts.list[here_].name,
                             "has stored list " + std::to_string(lists->latest().number) +
                                 " of the hosts, which takes effect once a majority has" +
                                 (is_short_of_hosts ? "; if that majority is lost for good, run "
                                                      "provision again with --danger-force-removal"
                                                    : "")});
  return news;
}

bool host_healing::take_list_change() {
  // A host behind a gateway sees no majority, and decides nothing.
  const bool is_leaf = !plan_->options.hosts.list[here_].gateway.empty();
  if (!stored_ || !read_lists_at_ || !needs_majority(*plan_)) return false;
  if (!is_leaf && !others_->may_change_list()) return false;
  read_lists_at_.reset();
  const auto running = listed_hosts(plan_->options.hosts.list);
  std::vector<std::string> absent;
  for (const auto& host : stored_->latest().hosts) {
    const auto before = std::ranges::find(running, host);
    const auto number = static_cast<std::size_t>(before - running.begin());
    if (before == running.end() || others_->gone(number) || !others_->has_stored_list(number))
      absent.push_back(host.name);
  }
  plan_->presence->changes_list = true;
  if (settings_->on_new_list) settings_->on_new_list(*stored_, std::move(absent));
  return true;
}

/// Half of the hosts that this one speaks with must say so, and more than may lie.
bool host_healing::take_stale_checkpoint() {
  const std::size_t finished = plan_->presence->have_finished;
  if (finished == 0 || is_stale_ || !plan_->resumed || !settings_->on_stale_checkpoint)
    return false;
  std::size_t others = 0;
  for (std::size_t host = 0; host < plan_->home->hosts(); ++host) {
    if (host != here_ && plan_->home->speaks_with(host) &&
        !plan_->options.hosts.list[host].is_seat())
      ++others;
  }
  const bool may_be_lies = finished < others && finished <= plan_->liars_tolerated({1});
  if (2 * finished < others || may_be_lies) return false;
  is_stale_ = true;
  settings_->on_stale_checkpoint();
  return true;
}

bool host_healing::place_aggregators() {
  const auto& home = *plan_->home;
  if (std::exchange(root_, home.root()) != root_) moved_.clear();
  if (root_ == here_)
    moved_ = plan_->heals() ? others_->own_report().moved : std::vector<std::uint32_t>();
  const auto before = home.moves();
  for (std::size_t host = 0; host < home.hosts(); ++host) {
    if (home.has_movable_aggregators(host))
      home.move_aggregators(host, std::ranges::binary_search(moved_, host));
  }
  if (std::exchange(must_call_again_, false)) home.note_move();
  return home.moves() != before;
}

void host_healing::publish(bool is_ready) {
  publish_at_.reset();
  if (!plan_->agreement || plan_->program || (!told_ && !is_ready) || (told_ && told_->stopping))
    return;
  auto report = others_->own_report();
  report.ran_earlier_list = ran_earlier_list_;
  if (plan_->home->root() == here_ || plan_->home->has_movable_aggregators(here_))
    report.moved = moved_;
  // The others still follow the moves that the root's earlier process has made.
  const bool must_report =
      plan_->home->root() == here_ && !reports_.contains(here_) && plan_->graph->aggregators() > 1;
  if (told_ == report && !must_report) return;
  if (told_ && plan_->home->is_sparse() && io_->now() < published_ + flood_period) {
    publish_at_ = published_ + flood_period;
    return;
  }
  send_report(std::move(report));
}

void host_healing::say_stopping() {
  auto report = others_->own_report();
  report.awaited.clear();
  report.moved = moved_;
  report.stopping = true;
  send_report(std::move(report));
}

void host_healing::send_report(host_report report) {
  auto& posting = reports_[here_] =
      board_->publish(here_, std::string(healing_topic), encode_host_report(report),
                      settings_->self->keys, io_->wall_clock());
  posting.hops = 0;  // `hear` passes it on where the links are sparse
  told_ = std::move(report);
  published_ = io_->now();
  send_to_all(posting, here_);
}

void host_healing::send_to_all(const messages::posting& what, std::size_t except) {
  for (std::size_t host = 0; host < plan_->home->hosts(); ++host) {
    const auto* counted =
        plan_->between_hosts->each.size() > host ? &plan_->between_hosts->each[host] : nullptr;
    if (plan_->home->speaks_with(host) && host != except && host != what.host &&
        (counted == nullptr || counted->connected != 0))
      io_->to_courier(host, what);
  }
}

std::optional<messages::time_point> host_healing::next_deadline() const {
  return messages::earlier(publish_at_, read_lists_at_);
}

}  // namespace starling::actors
