#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "actors/network/calls/call_endpoint.hpp"

namespace starling::actors::simulated {

/// Hosts "a", "b", … with so many nodes each, and segments of four bytes.
inline endpoint_options hosts_with(const std::vector<std::size_t>& nodes, std::size_t here = 0) {
  endpoint_options options{{}, here};
  for (const auto count : nodes) {
    const auto name = static_cast<char>('a' + options.hosts.list.size());
    options.hosts.list.push_back({std::string(1, name), "", count});
  }
  options.limits.segment_max = 4;
  return options;
}

inline payload text_payload(std::string text) {
  return payload::of(std::move(text));
}

/// Endpoints on a simulated clock. An endpoint that has ended loses its connections.
class simulated_hosts {
 public:
  struct host {
    std::unique_ptr<call_endpoint> core;
    call_effects seen;  ///< All effects so far but frames.
  };

  explicit simulated_hosts(std::size_t count) : hosts_(count) {}

  template <class Core, class... More>
  void start(endpoint_options options, More... more) {
    const auto here = options.here;
    cut_all(here);
    options.session = ++processes_ << 32U;
    hosts_[here] = {std::make_unique<Core>(std::move(options), std::move(more)...), {}};
    step(here, call_event::timer{});
  }

  void connect(std::size_t a, std::size_t b) {
    for (const auto& [from, to] : {std::pair{a, b}, {b, a}}) {
      lines_.insert({from, to});
      step(from, call_event::announced{to});
    }
  }

  void cut(std::size_t a, std::size_t b) {
    for (const auto& line : {std::pair{a, b}, {b, a}}) {
      if (lines_.erase(line) == 0) continue;
      std::erase_if(wire_, [&](const auto& one) { return one.line == line; });
      step(line.first, call_event::disconnected{line.second});
    }
  }

  void step(std::size_t at, call_event::any event) {
    auto effects = hosts_[at].core->step(std::move(event), now);
    auto& seen = hosts_[at].seen;
    for (auto& [to, frame] : effects.frames) wire_.push_back({{at, to}, std::move(frame)});
    for (auto& one : effects.requests) seen.requests.push_back(std::move(one));
    for (auto& one : effects.replies) seen.replies.push_back(std::move(one));
    for (auto& one : effects.news) seen.news.push_back(std::move(one));
    if (effects.reachable) seen.reachable = effects.reachable;
    if (effects.ended) seen.ended = effects.ended;
    seen.started = seen.started || effects.started;
    seen.rejected += effects.rejected;
  }

  /// Delivers frames, at most `count` of them, without letting time pass.
  void deliver(std::size_t count = SIZE_MAX) {
    for (; count > 0 && !wire_.empty(); --count) {
      const auto [line, frame] = std::move(wire_.front());
      wire_.pop_front();
      for (auto n = copies(); n > 0 && lines_.contains(line); --n) {
        step(line.second, call_event::frame{line.first, frame});
      }
      for (std::size_t at = 0; at < hosts_.size(); ++at) {
        const bool sending =
            std::ranges::any_of(wire_, [&](auto& f) { return f.line.first == at; });
        if (hosts_[at].seen.ended && !sending) cut_all(at);
      }
    }
  }

  void pass(messages::duration time) {
    const auto until = now + time;
    for (deliver(); now < until; deliver()) {
      now = until;
      for (const auto& one : hosts_) {
        if (one.core) now = std::min(now, one.core->next_deadline().value_or(until));
      }
      for (std::size_t at = 0; at < hosts_.size(); ++at) {
        if (hosts_[at].core) step(at, call_event::timer{});
      }
    }
  }

  call_effects& seen(std::size_t at) { return hosts_[at].seen; }

  messages::time_point now{};
  /// How often the next frame arrives.
  std::function<std::uint64_t()> copies = [] { return 1U; };

 private:
  struct under_way {
    std::pair<std::size_t, std::size_t> line;
    messages::call_frame frame;
  };

  void cut_all(std::size_t at) {
    for (std::size_t other = 0; other < hosts_.size(); ++other) cut(at, other);
  }

  std::vector<host> hosts_;
  std::set<std::pair<std::size_t, std::size_t>> lines_;
  std::deque<under_way> wire_;
  std::uint64_t processes_ = 0;
};

/// A host that sends whatever a test tells it to, and records what it gets as replies.
class scripted_endpoint final : public call_endpoint {
 public:
  scripted_endpoint(endpoint_options options, std::size_t peer)
      : call_endpoint(std::move(options)), peer_(peer) {}

 private:
  [[nodiscard]] bool expects(std::size_t, const messages::call_segment&) const override {
    return true;
  }
  void on_message(std::size_t, call_message got) override { effects().replies.push_back(got); }
  void on_local(call_message message) override { stream(peer_).send(std::move(message)); }
  void on_established(std::size_t) override {}
  void on_disconnected(const call_event::disconnected&) override {}
  void on_restarted(std::size_t) override {}
  void on_foreign(const call_event::foreign&) override {}
  void advance() override {}

  std::size_t peer_;
};

inline call_event::local local_message(messages::call_kind kind, std::uint64_t id,
                                       std::uint32_t node, std::string text = {}) {
  return {{kind, id, node, text_payload(std::move(text))}};
}

}  // namespace starling::actors::simulated
