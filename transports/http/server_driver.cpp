#include "transports/http/server_driver.hpp"

#include <sys/resource.h>

#include <csignal>

#include "messages/threads/thread_driver.hpp"
#include "transports/http/connection_driver.hpp"
#include "transports/ip/last_descriptors_driver.hpp"

namespace starling::transports {

namespace {

/// For a database, logs and whatever else the process opens.
constexpr std::size_t other_files_max = 64;

/// Channels leave a quarter of the descriptors to requests, if these may use so many.
std::size_t channel_connections_possible(const http_server::options& settings) {
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return settings.channel_connections_max;
  const std::size_t all = files.rlim_cur;
  const auto kept =
      std::min(settings.connections_max, all / 4) + std::min(other_files_max, all / 4);
  return std::min(settings.channel_connections_max, all - kept);
}

}  // namespace

void raise_open_files_limit() {
  constexpr rlim_t wanted = 32'768;
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0 || files.rlim_cur >= wanted) return;
  files.rlim_cur = std::min(wanted, files.rlim_max);
  ::setrlimit(RLIMIT_NOFILE, &files);
}

void event_loop::grow_to(std::size_t thread_count) {
  const auto run = [this] {
    const auto keep_running = boost::asio::make_work_guard(context);
    context.run();
  };
  // Memory has run out for one connection; the others are still served.
  const auto go_on = [](const std::exception_ptr& /*problem*/) {
    return messages::after_failure::restart;
  };
  while (threads.size() < thread_count) threads.push_back(messages::start_thread(go_on, run));
}

void event_loop::stop() {
  context.stop();
  threads.clear();
}

void http_server::state::accept() {
  listener.async_wait(boost::asio::socket_base::wait_read, [this](byte_stream::error_code) {
    const int accepted = ::accept4(listener.native_handle(), nullptr, nullptr, SOCK_CLOEXEC);
    if (accepted < 0 && errno != EAGAIN) {
      // The process has no descriptor left; retrying at once would keep a core busy.
      accept_pause.expires_after(std::chrono::milliseconds(50));
      return accept_pause.async_wait([this](byte_stream::error_code) { accept(); });
    }
    accept();
    if (accepted < 0) return;
    byte_stream::tcp::socket socket(io->context, listener.local_endpoint().protocol(), accepted);
    if (is_among_the_last(accepted)) return service.dropped("too_many");
    if (make_room()) std::make_shared<http_connection>(std::move(socket), *this)->start();
  });
}

bool http_server::state::make_room() {
  if (connections.size() < settings.connections_max) return true;
  service.dropped("too_many");
  auto oldest = std::ranges::find_if(connections, &http_connection::is_evictable);
  if (oldest == connections.end()) {
    if (!settings.limits.single_request) return false;
    oldest = connections.begin();
  }
  (*oldest)->close();
  return true;
}

http_server::http_server(options settings) : state_(new state{std::move(settings)}) {
  const auto& chosen = state_->settings;
  const auto publish = [&](int socket) {
    if (!chosen.published_token.empty()) state_->published.emplace(socket, chosen.published_token);
  };
  state_->listener = listen_at(state_->io->context, chosen.address, chosen.prefer_ipv4, publish);
  state_->listener.non_blocking(true);
  state_->channels.limit_to(channel_connections_possible(state_->settings));
}

http_server::~http_server() {
  state_->published.reset();
  state_->io->stop();
  state_->pools.clear();
  state_->channels.close_all();
  // A channel's handle may keep the context alive; the connections must not wait for it.
  state_->io->context.shutdown();
}

void http_server::serve(http_service service) {
  state_->service = std::move(service);
  for (const auto& route : state_->service.routes) {
    if (route.pool.threads > 0) state_->pools[route.pool.name].grow_to(route.pool.threads);
  }
  boost::asio::post(state_->io->context, [this] {
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, nullptr);  // they are for the thread that waits for them
    state_->accept();
  });
  state_->io->grow_to(1);
}

std::uint16_t http_server::port() const {
  return state_->listener.local_endpoint().port();
}

std::string http_server::token_file() const {
  return state_->published ? state_->published->file().string() : "";
}

}  // namespace starling::transports
