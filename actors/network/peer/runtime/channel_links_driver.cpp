#include "actors/network/peer/runtime/channel_links_driver.hpp"

#include <deque>

#include <caf/exit_reason.hpp>
#include <caf/send.hpp>

namespace starling::actors {

template <class Message>
void channel_links::send_to_peer(Message message) {
  const std::shared_lock lock(handles_mutex_);
  if (peer_) caf::anon_send(peer_, std::move(message));
}

class channel_links::link final : public frame_sink, public std::enable_shared_from_this<link> {
 public:
  link(std::shared_ptr<channel_links> owner, session_id session,
       std::unique_ptr<transports::channel> channel, link_observer observer)
      : owner_(std::move(owner)),
        session_(session),
        channel_(std::move(channel)),
        observer_(std::move(observer)) {}

  void send(std::vector<std::byte> frame) override {
    const std::scoped_lock lock(mutex_);
    if (overrun_ || (backlog_.empty() && offer(frame))) return;
    if (backlog_.empty()) owner_->set_backlogged(session_, true);
    backlog_bytes_ += cost_of(frame);
    backlog_.push_back(std::move(frame));
    if (backlog_bytes_ <= owner_->backlog_max_.value) return;
    overrun_ = true;
    drop_backlog();
    owner_->send_to_peer(link_ended{session_, "the other side does not read fast enough"});
  }

  void joined(const peer_joined& /*session*/) override {
    if (observer_.joined) observer_.joined(session_);
  }

  void close(const close_cause& cause) override {
    close_channel();
    if (observer_.closed) observer_.closed(cause);
  }

  void close_channel() {
    const std::scoped_lock lock(mutex_);
    drop_backlog();
    channel_->close();
  }

  void on_writable() {
    const std::scoped_lock lock(mutex_);
    while (!backlog_.empty()) {
      const auto cost = cost_of(backlog_.front());
      if (!offer(backlog_.front())) return;
      backlog_bytes_ -= cost;
      backlog_.pop_front();
    }
    owner_->set_backlogged(session_, false);
  }

  void on_frame(std::vector<std::byte> frame) {
    unprobed_bytes_ += cost_of(frame);
    owner_->send_to_peer(link_frame{session_, std::move(frame)});
    if (unprobed_bytes_ < probe_bytes) return;
    unprobed_bytes_ = 0;
    {
      const std::scoped_lock lock(mutex_);
      if (++probes_ == probes_max) channel_->pause();
    }
    owner_->probe([self = shared_from_this()] {
      const std::scoped_lock lock(self->mutex_);
      if (self->probes_-- == probes_max) self->channel_->resume();
    });
  }

  void on_closed(std::string why) {
    owner_->send_to_peer(link_ended{session_, std::move(why)});
    owner_->remove(session_);
  }

 private:
  static constexpr std::size_t probe_bytes = std::size_t{1} << 20U;
  static constexpr std::size_t probes_max = 4;

  /// With an allowance for the message around it, so that empty frames are bounded, too.
  static std::size_t cost_of(const std::vector<std::byte>& frame) { return frame.size() + 256; }

  /// False if the channel is full; the frame is then unchanged.
  bool offer(std::vector<std::byte>& frame) {
    const auto status = channel_->send(std::move(frame));
    if (status == transports::send_status::too_long)
      owner_->send_to_peer(link_ended{session_, "a frame is too long for the channel"});
    return status != transports::send_status::full;
  }

  void drop_backlog() {
    if (backlog_.empty()) return;
    backlog_.clear();
    backlog_bytes_ = 0;
    owner_->set_backlogged(session_, false);
  }

  const std::shared_ptr<channel_links> owner_;
  const session_id session_;
  const std::unique_ptr<transports::channel> channel_;
  const link_observer observer_;
  std::size_t unprobed_bytes_ = 0;  ///< Belongs to the channel's thread.

  std::mutex mutex_;  ///< Of the members below.
  std::deque<std::vector<std::byte>> backlog_;
  std::size_t backlog_bytes_ = 0;
  std::size_t probes_ = 0;  ///< That the peer has not reached yet.
  bool overrun_ = false;
};

channel_links::channel_links(actor_owner& owner, peer_handle peer, messages::byte_count backlog_max)
    : backlog_max_(backlog_max),
      peer_(std::move(peer)),
      probe_(spawn_mailbox_probe(owner, peer_)) {}

transports::channel_events channel_links::attach(std::unique_ptr<transports::channel> channel,
                                                 link_terms terms, link_observer observer) {
  std::unique_lock lock(mutex_);
  if (stopping_) return {};
  const auto session = ++last_session_;
  const auto made =
      std::make_shared<link>(shared_from_this(), session, std::move(channel), std::move(observer));
  open_[session] = made;
  lock.unlock();
  send_to_peer(attach_link{session, made, std::move(terms)});
  // The channel drops these, and with them the link, when it closes.
  return {.received = [made](std::vector<std::byte> frame) { made->on_frame(std::move(frame)); },
          .writable = [made] { made->on_writable(); },
          .closed = [made](std::string why) { made->on_closed(std::move(why)); }};
}

void channel_links::disconnect(session_id session) {
  send_to_peer(to_peer{disconnect_session{session}});
}

bool channel_links::wait_for_room(std::optional<session_id> session, messages::duration timeout) {
  std::unique_lock lock(mutex_);
  return changed_.wait_for(lock, timeout, [&] {
    return session ? !backlogged_.contains(*session) : backlogged_.empty();
  });
}

void channel_links::stop(messages::duration timeout) {
  std::unique_lock lock(mutex_);
  if (std::exchange(stopping_, true)) return;
  caf::anon_send_exit(peer_, caf::exit_reason::user_shutdown);
  changed_.wait_for(lock, timeout, [this] { return open_.empty(); });
  const auto left = std::exchange(open_, {});
  lock.unlock();
  for (const auto& [session, still_open] : left) still_open->close_channel();
  const std::scoped_lock handles_lock(handles_mutex_);
  peer_ = nullptr;
  probe_ = nullptr;
}

void channel_links::probe(std::function<void()> reached) {
  const std::shared_lock lock(handles_mutex_);
  if (probe_) caf::anon_send(probe_, probe_mailbox{std::move(reached)});
}

void channel_links::set_backlogged(session_id session, bool is_backlogged) {
  const std::scoped_lock lock(mutex_);
  if (is_backlogged) {
    backlogged_.insert(session);
  } else if (backlogged_.erase(session) > 0) {
    changed_.notify_all();
  }
}

void channel_links::remove(session_id session) {
  const std::scoped_lock lock(mutex_);
  open_.erase(session);
  changed_.notify_all();
}

}  // namespace starling::actors
