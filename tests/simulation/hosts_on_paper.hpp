#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <queue>
#include <set>
#include <string>
#include <tuple>

#include "actors/membership/attendance.hpp"
#include "tests/actors/small_swarm.hpp"

// Hosts of a swarm on virtual time: the cores of their nodes and what each makes of its
// connections. The lines between them keep what is said to a host that sleeps, and are given up
// after a silence.

namespace small_swarm {

using namespace std::chrono_literals;

class hosts_on_paper {
 public:
  static constexpr auto latency = 1ms;
  static constexpr auto retry = 500ms;

  hosts_on_paper(const swarm_options& o, std::size_t hosts, std::size_t nodes_each) {
    for (std::size_t i = 0; i < hosts; ++i) {
      host_options one;
      one.name = std::string(1, static_cast<char>('a' + i));
      one.nodes = nodes_each;
      list_.push_back(one);
    }
    silence_max_ = o.hosts.silence_max;
    for (std::size_t i = 0; i < hosts; ++i) add_host(o, i);
    for (std::size_t a = 0; a < hosts; ++a) {
      for (std::size_t b = 0; b < a; ++b) connect(a, b);
    }
    for (std::size_t i = 0; i < hosts; ++i) {
      note(i, all_[i].others->begin(now));
      for (std::size_t k = 0; k < nodes_each; ++k) {
        step(i, k, [this](actors::node& n, effects& out) { n.start(now, out); });
      }
    }
  }

  /// Lets so much time pass.
  void last(messages::duration time) {
    until(now + time, [] { return false; });
  }
  /// Lets time pass until `done`; false: it was not, within `most`.
  bool until(const std::function<bool()>& done, messages::duration most) {
    return until(now + most, done);
  }
  void suspend(std::size_t host) { all_[host].asleep = true; }
  void wake(std::size_t host) {
    all_[host].asleep = false;
    for (auto& what : std::exchange(all_[host].later, {})) at(now, host, std::move(what));
  }
  /// Its process ends without a word, and the kernel closes its connections.
  void kill(std::size_t host) {
    all_[host].dead = true;
    for (std::size_t i = 0; i < all_.size(); ++i) break_line(host, i);
  }
  void leave(std::size_t host) {
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (joined(i, host)) note(i, all_[i].others->heard(host, {phase::leaving, false, {}}, now));
    }
    kill(host);
  }
  void cut(std::size_t host) { cut_.insert(host); }
  void heal(std::size_t host) { cut_.erase(host); }

  /// The last round that all nodes of a host have closed.
  [[nodiscard]] std::uint64_t round(std::size_t host) const {
    const auto& closed = all_[host].closed;
    return *std::ranges::min_element(closed);
  }
  [[nodiscard]] const actors::attendance& others(std::size_t host) const {
    return *all_[host].others;
  }
  /// What its user has been told.
  [[nodiscard]] const std::vector<std::string>& said(std::size_t host) const {
    return all_[host].said;
  }

  time_point now{};
  std::vector<member_report> lost;  ///< Quorums.

 private:
  using phase = messages::host_phase;
  using action = std::function<void()>;
  struct process {
    std::shared_ptr<actors::plan> shared;
    std::unique_ptr<actors::attendance> others;
    std::vector<std::unique_ptr<actors::node>> nodes;
    std::vector<std::uint64_t> closed;               ///< By node: the last round.
    std::vector<std::optional<time_point>> armed{};  ///< By node: its next waking.
    std::vector<action> later;                       ///< While it sleeps.
    std::vector<std::string> said;
    bool asleep = false;
    bool dead = false;
  };
  struct event {
    time_point when;
    std::uint64_t number;
    std::size_t host;
    action what;
    bool operator<(const event& o) const {
      return std::tie(o.when, o.number) < std::tie(when, number);
    }
  };
  struct line {
    bool joined = false;
    std::uint64_t number = 0;  ///< Of the connection: what was said on an older one is lost.
    time_point heard[2] = {};  ///< Last, by the lower host and by the higher.
  };

  void add_host(const swarm_options& o, std::size_t here) {
    process h;
    const auto nodes = list_.size() * list_[here].nodes;
    h.shared = plan_of(o.topology, nodes, o.rounds.max);
    h.shared->options.rounds = o.rounds;
    h.shared->options.faults = o.faults;
    h.shared->options.hosts = o.hosts;
    h.shared->options.hosts.list = list_;
    h.shared->home = std::make_shared<const actors::residence>(list_, here, nodes, 0);
    h.shared->presence = std::make_shared<actors::host_presence>(list_.size());
    actors::attendance_options a;
    for (const auto& one : list_) {
      a.hosts.push_back(one.name);
      a.nodes.push_back(one.nodes);
      a.speaks_with.push_back(&one != &list_[here]);
      a.above.push_back(false);
    }
    a.here = here;
    a.quorum = o.rounds.quorum;
    a.back_within = o.hosts.silence_max / 2;
    a.return_within = o.hosts.return_within;
    h.others = std::make_unique<actors::attendance>(std::move(a));
    for (std::size_t k = 0; k < list_[here].nodes; ++k) {
      const auto id = static_cast<std::uint32_t>(here * list_[here].nodes + k);
      h.nodes.push_back(std::make_unique<actors::node>(node_id{id}, h.shared, 0));
    }
    h.closed.resize(h.nodes.size());
    h.armed.resize(h.nodes.size());
    all_.push_back(std::move(h));
  }

  line& between(std::size_t a, std::size_t b) { return lines_[std::minmax(a, b)]; }
  bool joined(std::size_t a, std::size_t b) { return between(a, b).joined; }
  [[nodiscard]] bool passes(std::size_t a, std::size_t b) const {
    return !cut_.contains(a) && !cut_.contains(b);
  }

  void at(time_point when, std::size_t on, action what) {
    events_.push({when, ++count_, on, std::move(what)});
  }
  bool until(time_point end, const std::function<bool()>& done) {
    while (!done()) {
      if (events_.empty() || events_.top().when > end) {
        now = end;
        return false;
      }
      auto next = events_.top();
      events_.pop();
      now = std::max(now, next.when);
      auto& on = all_[next.host];
      if (on.dead) continue;
      if (on.asleep) {
        on.later.push_back(std::move(next.what));
      } else {
        next.what();
      }
    }
    return true;
  }

  /// Both greet, say how far they are, and look from time to time whether the other is silent.
  void connect(std::size_t a, std::size_t b) {
    auto& l = between(a, b);
    if (l.joined || all_[a].dead || all_[b].dead) return;
    if (!passes(a, b) || all_[a].asleep || all_[b].asleep) {
      return at(now + retry, a, [=, this] { connect(a, b); });
    }
    l = {true, l.number + 1, {now, now}};
    for (const auto& [me, other] : {std::pair{a, b}, std::pair{b, a}}) {
      note(me, all_[me].others->connected(other, now));
      note(me, all_[me].others->heard(other, {phase::running, false, {round(other)}}, now));
      beat(me, other, l.number);
    }
  }
  void beat(std::size_t me, std::size_t other, std::uint64_t number) {
    auto& l = between(me, other);
    if (!l.joined || l.number != number) return;
    if (now - l.heard[me > other ? 1 : 0] > silence_max_) return break_line(me, other);
    send(me, other, [] {});
    at(now + 1s, me, [=, this] { beat(me, other, number); });
  }
  void send(std::size_t from, std::size_t to, action what) {
    auto& l = between(from, to);
    if (!l.joined || !passes(from, to)) return;
    at(now + latency, to, [=, this, number = l.number, what = std::move(what)] {
      auto& on = between(from, to);
      if (!on.joined || on.number != number) return;
      on.heard[to > from ? 1 : 0] = now;
      what();
    });
  }
  void break_line(std::size_t a, std::size_t b) {
    if (a == b || !std::exchange(between(a, b).joined, false)) return;
    for (const std::size_t me : {a, b}) {
      const std::size_t other = me == a ? b : a;
      at(now, me, [=, this] { note(me, all_[me].others->lost(other, now)); });
      at(now + retry, me, [=, this] { connect(me, other); });
    }
  }

  void note(std::size_t me, const actors::attendance::notices& news) {
    auto& h = all_[me];
    for (const auto& n : news) h.said.push_back(n.hosts + ": " + n.what);
    h.shared->presence->hold(h.others->held(), actors::lookout::connections);
    for (std::size_t i = 0; i < all_.size(); ++i) {
      h.shared->presence->set_gone(i, h.others->gone(i), actors::lookout::connections);
    }
    if (const auto next = h.others->next_deadline()) {
      at(std::max(now, *next), me, [=, this] {
        if (all_[me].others->next_deadline() == next) note(me, all_[me].others->wake(now));
      });
    }
  }

  void step(std::size_t on, std::size_t node,
            const std::function<void(actors::node&, effects&)>& what) {
    auto& h = all_[on];
    effects out;
    what(*h.nodes[node], out);
    for (auto& r : out.reports) {
      if (r.what == member_report::kind::quorum_lost) lost.push_back(r);
      if (r.what != member_report::kind::closed) continue;
      h.closed[node] = r.round.value;
      h.others->closed({round(on)});
    }
    for (auto& l : out.letters) carry(on, std::move(l.what));
    const auto next = out.again ? std::optional(now) : h.nodes[node]->next_deadline();
    if (!next || (h.armed[node] && *h.armed[node] <= *next)) return;
    h.armed[node] = next;
    at(std::max(now, *next), on, [=, this] {
      auto& armed = all_[on].armed[node];
      if (armed && *armed <= now) armed.reset();
      step(on, node, [this](actors::node& n, effects& todo) { n.wake(now, todo); });
    });
  }
  void carry(std::size_t from, letter what) {
    const auto to = all_[from].shared->home->host_of(what.to);
    const auto node = what.to.value % list_[to].nodes;
    const auto deliver = [=, this, what = std::move(what)] {
      const auto* told = std::get_if<messages::model_update>(&what.what);
      if (from != to && told != nullptr && all_[to].others->gone(from)) {
        note(to, all_[to].others->proposed(from, told->round, now));
      }
      step(to, node, [&](actors::node& n, effects& out) { n.hear(what, now, out); });
    };
    from == to ? at(now, to, deliver) : send(from, to, deliver);
  }

  std::vector<host_options> list_;
  messages::duration silence_max_{};
  std::vector<process> all_;
  std::map<std::pair<std::size_t, std::size_t>, line> lines_;
  std::set<std::size_t> cut_;
  std::priority_queue<event> events_;
  std::uint64_t count_ = 0;
};

}  // namespace small_swarm
