#include "actors/knowledge/gun/relay_driver.hpp"

#include "transports/http/channel_host_driver.hpp"  // first: Asio needs <utility>

#include <sodium/randombytes.h>

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <stdexcept>
#include <thread>

#include "actors/knowledge/agent/agent_driver.hpp"
#include "actors/knowledge/gun/gun_router.hpp"
#include "messages/threads/thread_driver.hpp"
#include "messages/types/text_bytes.hpp"
#include "transports/http/channel/options.hpp"
#include "transports/http/server_driver.hpp"
#include "transports/websocket/ws_upgrade_driver.hpp"

namespace starling::knowledge {

namespace {

constexpr std::size_t gun_clients_max = 256;
constexpr std::size_t gun_unopened_connections_max = 64;

messages::wall_time gun_clock() {
  return std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now());
}

gun_options checked_gun_options(gun_options options) {
  if (const auto missing = transports::why_no_websocket(); !missing.empty()) {
    throw std::invalid_argument(missing);
  }
  if (options.prefix.ends_with('/')) options.prefix.pop_back();
  if (check(field_entry{0, options.prefix, "field"})) {
    throw std::invalid_argument(
        "the GUN relay needs a prefix: the name of the node, 1 to 1,024 bytes of UTF-8, at and "
        "below which anonymous clients may read and write");
  }
  for (const auto& origin : options.origins) {
    const bool has_scheme = origin.starts_with("http://") || origin.starts_with("https://");
    if (origin != "*" && (!has_scheme || std::count(origin.begin(), origin.end(), '/') != 2)) {
      throw std::invalid_argument("\"" + origin +
                                  "\" is not an origin (accepted: http[s]://HOST[:PORT], or *)");
    }
  }
  if (options.address.find_first_not_of("0123456789") == std::string::npos) {
    options.address.insert(0, "127.0.0.1:");
  }
  return options;
}

/// Any web page may open a WebSocket to loopback, so the address alone protects nothing.
void check_gun_origin(const std::string& origin, const std::vector<std::string>& allowed) {
  const auto scheme_end = origin.find("://");
  const bool is_local = scheme_end != std::string::npos &&
                        transports::names_loopback(std::string_view(origin).substr(scheme_end + 3));
  const auto matches = [&](const std::string& one) { return one == "*" || one == origin; };
  if (origin.empty() || is_local || std::any_of(allowed.begin(), allowed.end(), matches)) return;
  throw transports::http_error(403, "other_origin",
                               "pages of this origin are not served; --gun-origin admits one");
}

gun_graph gun_graph_of(agent& host) {
  return {[&host](const std::string& node) { return host.read_fields(node); },
          [&host](const std::vector<field_entry>& entries) -> status {
            try {
              host.write_fields(entries);
              return std::nullopt;
            } catch (const agent_error& failure) {
              return error{failure.kind, failure.what()};
            }
          }};
}

const transports::http_route& find_gun_route(const std::vector<transports::http_route>& routes,
                                             const transports::http_request& head) {
  if (head.method == "GET" && head.path == "/gun") return routes.front();
  throw transports::http_error(404, "not_found", "this relay serves only a WebSocket at /gun");
}

transports::http_response gun_rejection(const std::exception& failure) {
  const auto* known = dynamic_cast<const transports::http_error*>(&failure);
  return {known != nullptr ? known->status : 500, std::string(failure.what()) + '\n',
          "text/plain; charset=utf-8", known != nullptr ? known->fields : ""};
}

}  // namespace

/// The server's I/O thread and the agent's watch only queue work. One more thread owns the router
/// and the channels, because a write waits for the disk.
class gun_relay::state {
 public:
  state(agent& host, const gun_options& options)
      : options_(checked_gun_options(options)),
        router_({options_.prefix, std::to_string(randombytes_random()) + '-', gun_graph_of(host),
                 [this](gun_client_id to, std::string_view frame) { send(to, frame); }}),
        server_(std::make_unique<transports::http_server>(
            transports::http_server::options{.address = options_.address,
                                             .connections_max = gun_unopened_connections_max,
                                             .channel_connections_max = gun_clients_max})),
        watch_(host.watch_graph(options_.prefix, [this](const auto& fields) { post(fields); })) {
    const auto handler = [this](const transports::http_request& request, const std::string&) {
      return upgrade(request);
    };
    server_->serve({{{"GET",
                      "/gun",
                      handler,
                      transports::http_guard::access::anybody,
                      0,
                      {"channels", 0},
                      true}},
                    find_gun_route,
                    gun_rejection,
                    [](std::string_view /*reason*/) {},
                    [] { return "Cache-Control: no-store\r\n"; }});
    // Messages may be lost, so the clients must connect again, and then send what they have.
    const auto disconnect_all = [this](const std::exception_ptr& /*problem*/) {
      for (const auto& entry : channels_) entry.second->close();
      return messages::after_failure::restart;
    };
    thread_ = messages::start_thread(disconnect_all, [this] { run(); });
  }
  state(const state&) = delete;
  state& operator=(const state&) = delete;

  ~state() {
    watch_.reset();
    stopped_ = true;
    post([] {});
    thread_.join();
    server_.reset();  // It closes the channels, whose last events still use the queue.
  }

  [[nodiscard]] std::string url() const {
    return "http://" + options_.address.substr(0, options_.address.rfind(':') + 1) +
           std::to_string(server_->port()) + "/gun";
  }

 private:
  transports::http_response upgrade(const transports::http_request& request) {
    check_gun_origin(request.field("origin"), options_.origins);
    return {.upgrade = [this, &host = *request.session->channels,
                        fields = request.fields](transports::http_upgrade taken) {
      auto limits = transports::http_channel_options();
      limits.frame_max = {gun_frame_bytes_max};
      transports::accept_upgrade(
          std::move(taken.stream), fields, limits,
          [this, &host, slot = std::move(taken.slot)](const transports::ws_link& link) {
            *link.text = true;
            *link.on_end = [&host, slot, ended = link.open.get()] { host.forget(ended); };
            link.open->tell(attach(*link.open, host.adopt(link.open, link.end)));
          });
    }};
  }

  transports::channel_events attach(transports::session& link,
                                    std::shared_ptr<transports::channel> channel) {
    const auto id = ++clients_attached_;
    post([this, id, opened = std::move(channel)] { channels_[id] = opened; });
    transports::channel_events events;
    // Each client has one frame in the queue at most, which bounds it and keeps the turns fair.
    events.received = [this, id, &link](std::vector<std::byte> frame) {
      link.pause();
      post([this, id, bytes = std::move(frame)] { receive(id, bytes); });
    };
    events.closed = [this, id](const std::string& /*why*/) {
      post([this, id] {
        router_.disconnect(id);
        channels_.erase(id);
      });
    };
    return events;
  }

  void receive(gun_client_id from, const std::vector<std::byte>& frame) {
    const auto channel = channels_.at(from);
    try {
      router_.receive(from, {reinterpret_cast<const char*>(frame.data()), frame.size()},
                      gun_clock());
      channel->resume();
    } catch (const agent_error&) {  // The agent is closed.
      channel->close();
    }
  }

  /// A client that does not read is disconnected, rather than left with gaps that it cannot see.
  void send(gun_client_id to, std::string_view frame) {
    auto& channel = *channels_.at(to);
    if (channel.send(messages::bytes_of(frame)) != transports::send_status::accepted) {
      channel.close();
    }
  }

  void post(std::function<void()> task) {
    const std::scoped_lock lock(mutex_);
    tasks_.push_back(std::move(task));
    wake_.notify_one();
  }

  /// Keeps only the last value of a field, so the queue cannot outgrow the graph.
  void post(const std::vector<field_entry>& fields) {
    const std::scoped_lock lock(mutex_);
    for (const auto& entry : fields) changes_[{entry.node, entry.field}] = entry;
    wake_.notify_one();
  }

  void run() {
    while (!stopped_) {
      std::unique_lock lock(mutex_);
      const auto has_work = [this] { return !tasks_.empty() || !changes_.empty(); };
      if (const auto deadline = router_.next_deadline()) {
        wake_.wait_until(lock, *deadline, has_work);
      } else {
        wake_.wait(lock, has_work);
      }
      const auto tasks = std::exchange(tasks_, {});
      const auto changes = std::exchange(changes_, {});
      lock.unlock();
      for (const auto& change : changes) router_.changed(change.second);
      for (const auto& task : tasks) task();
      try {
        router_.advance(gun_clock());
      } catch (const agent_error&) {  // The agent is closed; the write stays unacknowledged.
        continue;
      }
    }
  }

  const gun_options options_;
  gun_client_id clients_attached_ = 0;  ///< Of the I/O thread.

  std::mutex mutex_;  ///< Of the two queues.
  std::condition_variable wake_;
  std::deque<std::function<void()>> tasks_;
  std::map<std::pair<std::string, std::string>, field_entry> changes_;

  // Of `thread_`.
  gun_router router_;
  std::map<gun_client_id, std::shared_ptr<transports::channel>> channels_;
  std::atomic<bool> stopped_ = false;

  std::unique_ptr<transports::http_server> server_;
  graph_watch watch_;
  std::jthread thread_;
};

gun_relay::gun_relay(agent& host, const gun_options& options)
    : state_(std::make_unique<state>(host, options)) {}

gun_relay::~gun_relay() = default;

std::string gun_relay::url() const {
  return state_->url();
}

}  // namespace starling::knowledge
