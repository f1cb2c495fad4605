#include "actors/federation/links/bridge_driver.hpp"

#include <atomic>

#include "actors/federation/links/link_identity_driver.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::actors::federation {

transports::channel_events channel_bridge::attach(
    std::size_t side, const std::shared_ptr<transports::channel>& channel) {
  const std::scoped_lock lock(mutex_);
  if (closed_ || ends_[side].channel) {
    channel->close();
    return {};
  }
  ends_[side].channel = channel;
  flush(side);
  transports::channel_events events;
  events.received = [this, side](std::vector<std::byte> frame) {
    const std::scoped_lock held(mutex_);
    if (closed_) return;
    ends_[1 - side].unsent.push_back(std::move(frame));
    flush(1 - side);
  };
  events.writable = [this, side] {
    const std::scoped_lock held(mutex_);
    flush(side);
  };
  events.closed = [this, side, alive = shared_from_this()](const std::string&) {
    const std::scoped_lock held(mutex_);
    closed_ = true;
    ends_[side] = {};
    flush(1 - side);
  };
  return events;
}

void channel_bridge::flush(std::size_t side) {
  auto& to = ends_[side];
  auto& from = ends_[1 - side];
  for (; to.channel && !to.unsent.empty(); to.unsent.pop_front()) {
    const auto status = to.channel->send(std::move(to.unsent.front()));
    if (status == transports::send_status::full) break;
    closed_ = closed_ || status != transports::send_status::accepted;
  }
  // A host's greeting does not pause it, so that its leaving is noticed.
  const bool pause = !closed_ && to.unsent.size() > 1;
  if (from.channel && std::exchange(from.paused, pause) != pause)
    pause ? from.channel->pause() : from.channel->resume();
  if (closed_ && to.channel && to.unsent.empty()) to.channel->close();
}

void channel_bridge::close() {
  const std::scoped_lock lock(mutex_);
  closed_ = true;
  for (const std::size_t side : {0U, 1U}) {
    ends_[side].unsent.clear();
    flush(side);
  }
}

bool channel_bridge::is_closed() const {
  const std::scoped_lock lock(mutex_);
  return closed_;
}

bool channel_bridge::is_complete() const {
  const std::scoped_lock lock(mutex_);
  return ends_[0].channel && ends_[1].channel;
}

struct link_acceptor::arrival {
  std::shared_ptr<transports::channel> channel;
  transports::channel_events next;
  std::atomic<bool> has_asked = false;
  messages::time_point deadline = transports::now() + std::chrono::seconds(10);
};

transports::http_accept_callback link_acceptor::callback() {
  return [this](std::unique_ptr<transports::channel> channel, const transports::channel_origin&) {
    const auto one = std::make_shared<arrival>();
    one->channel = std::move(channel);
    transports::channel_events events;
    events.received = [this, one](std::vector<std::byte> frame) {
      if (one->next.received) return one->next.received(std::move(frame));
      try {
        require(!one->has_asked.exchange(true) && frame.size() <= 1024, "not a request");
        const auto request = verified_json(
            "link 1", parse_object({reinterpret_cast<const char*>(frame.data()), frame.size()}));
        require(request.at("expires").get<std::int64_t>() > wall_now(), "expired");
        one->next = on_link_(request, one->channel);
      } catch (const std::exception&) {
        one->channel->close();
      }
    };
    events.writable = [one] {
      if (one->next.writable) one->next.writable();
    };
    events.closed = [one](const std::string& why) {
      if (one->next.closed) one->next.closed(why);
    };
    const std::scoped_lock lock(mutex_);
    arrivals_.push_back(one);
    return events;
  };
}

void link_acceptor::expire() {
  const std::scoped_lock lock(mutex_);
  arrivals_.remove_if([](const auto& entry) {
    const auto one = entry.lock();
    if (!one || one->has_asked) return true;
    if (transports::now() > one->deadline) one->channel->close();
    return false;
  });
}

}  // namespace starling::actors::federation
