#include "actors/federation/links/run_links_driver.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <utility>

#include "actors/federation/links/link_identity_driver.hpp"
#include "messages/security/stream/fresh_key_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "transports/catalogue/catalogue_driver.hpp"
#include "transports/http/channel/dialer_driver.hpp"
#include "transports/ip/io_thread_driver.hpp"

namespace starling::actors::federation {

namespace {

constexpr wall_time link_lifetime = 600'000;

std::string fresh_link_id() {
  return messages::to_hex(messages::fresh_stream_key().bytes().first(16));
}

}  // namespace

/// Used on `io_thread`.
struct run_links::state : std::enable_shared_from_this<state> {
  using bridge_pointer = std::shared_ptr<channel_bridge>;
  static constexpr std::size_t host_side = 0;
  static constexpr std::size_t far_side = 1;

  std::shared_ptr<const messages::identity> key;
  std::string run;
  transports::endpoint own;
  std::map<std::string, transports::channel_dialer> dialers;  ///< The hub's has no name.
  std::vector<std::unique_ptr<transports::listener>> listeners;
  std::list<std::weak_ptr<channel_bridge>> bridges;

  /// False, and it is closed, if the run has ended or has too many links.
  bool keep(const bridge_pointer& bridge) {
    bridges.remove_if([](const auto& one) { return one.expired(); });
    const bool has_room = bridges.size() < 16 * listeners.size();
    has_room ? bridges.push_back(bridge) : bridge->close();
    return has_room;
  }

  /// `to` is empty in an answer.
  void dial(const bridge_pointer& bridge, const std::string& to, const std::string& link) {
    const auto via = dialers.contains(to) ? to : "";
    if (!dialers.contains(via)) return bridge->close();
    const json request{
        {"run", run}, {"to", to}, {"link", link}, {"expires", wall_now() + link_lifetime}};
    const auto opened = [bridge, text = as_text(signed_json("link 1", request, *key))](
                            std::unique_ptr<transports::channel> channel) {
      std::ignore = channel->send(std::as_bytes(std::span(text)));
      return bridge->attach(far_side, std::move(channel));
    };
    dialers.at(via).dial(
        opened, [self = shared_from_this(), bridge, via](const transports::dial_failure&) {
          bridge->close();  // the host dials again, and then goes through the hub
          if (!via.empty())
            boost::asio::post(transports::io_thread(), [self, via] { self->dialers.erase(via); });
        });
  }

  /// The host may not listen yet.
  void connect_host(const bridge_pointer& bridge,
                    std::chrono::milliseconds pause = std::chrono::milliseconds(2)) {
    struct attempt {
      std::shared_ptr<transports::channel> channel;
      transports::channel_events next;
      boost::asio::steady_timer timer{transports::io_thread()};
    };
    if (bridge->is_closed()) return;
    const auto one = std::make_shared<attempt>();
    transports::channel_events events;
    events.opened = [one, bridge] { one->next = bridge->attach(host_side, one->channel); };
    events.received = [one](std::vector<std::byte> frame) {
      if (one->next.received) one->next.received(std::move(frame));
    };
    events.writable = [one] {
      if (one->next.writable) one->next.writable();
    };
    events.closed = [self = shared_from_this(), one, bridge, pause](const std::string& why) {
      if (one->next.closed) return one->next.closed(why);
      one->timer.expires_after(pause);
      one->timer.async_wait([self, one, bridge, pause](const auto&) {
        self->connect_host(bridge, pause + std::chrono::milliseconds(2));
      });
    };
    auto channel =
        transports::open_channel(own, std::move(events), transports::http_channel_options());
    if (!channel) return bridge->close();
    one->channel = *std::move(channel);
  }
};

run_links::run_links(const link_identity& self, const run_plan& plan, const run_order& order)
    : state_(std::make_shared<state>()) {
  state_->key = self.key;
  state_->run = plan.id;
  state_->dialers.try_emplace(
      "", transports::dial_options{.url = self.url, .path = link_path, .authority = self.ca_file});
  for (const auto& site : order.sites) {
    const auto direct =
        plan.signed_by_site("approval 1", site, order.approvals.at(site)).value("direct", "");
    if (direct.find_first_of("/?#@") == std::string::npos &&
        transports::parse_endpoint("tcp://" + direct))
      state_->dialers.try_emplace(
          site, transports::dial_options{.url = "http://" + direct, .path = link_path});
  }
  decltype(state::listeners) listeners;
  for (const auto& site : order.sites) {
    const auto accept = [links = state_.get(), site](std::unique_ptr<transports::channel> channel) {
      const auto bridge = std::make_shared<channel_bridge>();
      if (links->keep(bridge)) links->dial(bridge, site, fresh_link_id());
      return bridge->attach(state::host_side, std::move(channel));
    };
    auto listener =
        transports::listen({.host = "127.0.0.1"}, accept, transports::http_channel_options());
    if (!listener) throw std::runtime_error(listener.error());
    auto at = *transports::parse_endpoint((*listener)->address());
    if (site == self.name) {  // this listener only reserves the port's number for the host
      at.host = "127.0.0.2";
      state_->own = at;
    }
    addresses_.push_back(to_string(at));
    listeners.push_back(*std::move(listener));
  }
  transports::do_on_io_thread([&] { state_->listeners = std::move(listeners); });
}

run_links::~run_links() {
  transports::do_on_io_thread([this] {
    state_->listeners.clear();
    state_->dialers.clear();
    for (const auto& entry : state_->bridges) {
      if (const auto bridge = entry.lock()) bridge->close();
    }
  });
}

void run_links::answer(const std::string& link) {
  boost::asio::post(transports::io_thread(), [links = state_, link] {
    const auto bridge = std::make_shared<channel_bridge>();
    if (!links->keep(bridge)) return;
    links->dial(bridge, "", link);
    links->connect_host(bridge);
  });
}

transports::channel_events run_links::accept(const std::shared_ptr<transports::channel>& channel) {
  const auto bridge = std::make_shared<channel_bridge>();
  boost::asio::post(transports::io_thread(), [links = state_, bridge] {
    if (links->keep(bridge)) links->connect_host(bridge);
  });
  return bridge->attach(state::far_side, channel);
}

}  // namespace starling::actors::federation
