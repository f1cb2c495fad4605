#include "actors/network/peer/runtime/peer_runtime_driver.hpp"

#include "actors/network/peer/runtime/peer_connection_driver.hpp"  // first: Asio needs <utility>

#include <sodium/core.h>
#include <sodium/randombytes.h>
#include <caf/send.hpp>

#include "actors/network/host/bans/ban_list_driver.hpp"

namespace starling::actors {

namespace {

constexpr auto ban_file_interval = std::chrono::seconds(1);
constexpr auto goodbye_timeout = std::chrono::seconds(2);

/// Goes on for as long as the file's object lives.
void refresh_periodically(const std::weak_ptr<ban_list>& weak) {
  auto timer = std::make_shared<boost::asio::steady_timer>(transports::io_thread());
  timer->expires_after(ban_file_interval);
  timer->async_wait([timer, weak](boost::system::error_code) {
    const auto file = weak.lock();
    if (!file) return;
    file->refresh();
    refresh_periodically(weak);
  });
}

}  // namespace

peer_entropy fresh_entropy() {
  if (sodium_init() < 0) throw std::runtime_error("libsodium cannot be used here");
  peer_entropy entropy{};
  randombytes_buf(entropy.data(), entropy.size());
  return entropy;
}

struct peer_runtime::state {
  std::shared_ptr<ban_list> bans;
  peer_handle peer;
  std::shared_ptr<channel_links> links;

  std::mutex mutex;  ///< Of the members below.
  std::map<connection_id, std::shared_ptr<peer_connection>> connections;
  connection_id last_connection{};
  bool stopped = false;
};

peer_runtime::peer_runtime(actor_owner& owner, peer_runtime_options options)
    : state_(std::make_unique<state>()) {
  state_->bans = std::make_shared<ban_list>(options.ban_file);
  if (const auto problem = state_->bans->read(); !problem.empty())
    throw std::runtime_error(problem);
  const auto store = [bans = state_->bans](const peer_banned& ban) {
    bans->add(ban.peer, ban.reason);
  };
  options.peer.entropy = fresh_entropy();
  state_->peer = spawn_peer(owner, std::move(options.peer), {.on_ban = store});
  state_->links = std::make_shared<channel_links>(owner, state_->peer, options.backlog_max);
  const auto replace = [peer = state_->peer, on_bans = options.on_bans](const banned_peers& all) {
    caf::anon_send(peer, to_peer{replace_bans{all}});
    if (on_bans) on_bans(all);
  };
  state_->bans->watch({replace, std::move(options.on_warning)});
  if (!options.ban_file.empty()) refresh_periodically(state_->bans);
}

peer_runtime::~peer_runtime() {
  stop();
}

const peer_handle& peer_runtime::peer() const {
  return state_->peer;
}

transports::channel_events peer_runtime::accept(std::unique_ptr<transports::channel> channel,
                                                link_terms terms) {
  return state_->links->attach(std::move(channel), std::move(terms));
}

connection_id peer_runtime::connect(connect_options options) {
  const auto connection =
      std::make_shared<peer_connection>(state_->links, std::move(options), randombytes_random());
  const std::scoped_lock lock(state_->mutex);
  if (state_->stopped) throw std::runtime_error("the peer has stopped");
  state_->connections[++state_->last_connection] = connection;
  connection->start();
  return state_->last_connection;
}

void peer_runtime::disconnect(connection_id connection) {
  std::unique_lock lock(state_->mutex);
  const auto found = state_->connections.extract(connection);
  lock.unlock();
  if (found) found.mapped()->cancel();
}

void peer_runtime::ban(const messages::peer_id& peer, const std::string& reason) {
  state_->bans->add(peer, reason);
}

bool peer_runtime::lift_ban(const messages::peer_id& peer) {
  return state_->bans->remove(peer);
}

bool peer_runtime::wait_for_room(std::optional<session_id> session,
                                 messages::duration timeout) const {
  return state_->links->wait_for_room(session, timeout);
}

void peer_runtime::stop() {
  std::unique_lock lock(state_->mutex);
  state_->stopped = true;
  const auto connections = std::exchange(state_->connections, {});
  lock.unlock();
  for (const auto& [id, connection] : connections) connection->cancel();
  state_->links->stop(goodbye_timeout);
  state_->bans->watch({});
}

}  // namespace starling::actors
