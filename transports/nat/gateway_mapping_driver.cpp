#include "transports/nat/gateway_mapping_driver.hpp"

#include <arpa/inet.h>
#include <miniupnpc/miniupnpc.h>
#include <miniupnpc/upnpcommands.h>
#include <natpmp.h>
#include <poll.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "messages/threads/thread_driver.hpp"
#include "transports/nat/gateway/gateway_lease.hpp"

namespace starling::transports {

namespace {

using clock = std::chrono::steady_clock;

constexpr std::chrono::seconds wanted{3600};
constexpr std::chrono::seconds asked_again_after{5};  // without an answer; then twice as long …
constexpr std::chrono::seconds longest_pause{1800};   // … up to this
/// A gateway that was started anew has forgotten what it let through.
constexpr std::chrono::seconds looked_at_after{30};
constexpr auto answer_within = std::chrono::milliseconds(2000);
constexpr auto taken_back_within = std::chrono::milliseconds(500);
constexpr int discover_ms = 1000;

nat_place place_of(in_addr ip, std::uint16_t port, nat_origin by) {
  nat_place p;
  p.at.ip[10] = p.at.ip[11] = 0xff;
  std::copy_n(reinterpret_cast<const std::uint8_t*>(&ip.s_addr), 4, p.at.ip.begin() + 12);
  p.at.port = port;
  p.by = by;
  return p;
}

/// Where a port is reached, and for how long.
struct mapping {
  nat_place at;
  std::chrono::seconds lasts;
};

/// One way to ask a gateway.
class asker {
 public:
  virtual ~asker() = default;
  /// `outer`: the port that others should reach it at, if that is free. None: the gateway does not
  /// do it.
  virtual std::optional<mapping> map(std::uint16_t port, std::uint16_t outer) = 0;
  /// Whether the gateway still knows of it; one that does not answer counts as if it did.
  virtual bool holds() = 0;
  virtual void unmap(std::uint16_t port) = 0;
};

class pmp_asker final : public asker {
 public:
  pmp_asker() : open_(initnatpmp(&natpmp_, 0, 0) == 0) {}
  pmp_asker(const pmp_asker&) = delete;
  pmp_asker& operator=(const pmp_asker&) = delete;
  ~pmp_asker() override {
    if (open_) closenatpmp(&natpmp_);
  }
  std::optional<mapping> map(std::uint16_t port, std::uint16_t outer) override {
    const auto address = ask_address();
    if (!address) return std::nullopt;
    const auto seconds = static_cast<std::uint32_t>(wanted.count());
    if (sendnewportmappingrequest(&natpmp_, NATPMP_PROTOCOL_UDP, port, outer, seconds) < 0) {
      return std::nullopt;
    }
    const auto mapped = answer(NATPMP_RESPTYPE_UDPPORTMAPPING, port);
    if (!mapped || mapped->pnu.newportmapping.lifetime == 0) return std::nullopt;
    address_ = *address;
    const auto& got = mapped->pnu.newportmapping;
    return mapping{place_of(*address, got.mappedpublicport, nat_origin::nat_pmp),
                   std::chrono::seconds(got.lifetime)};
  }
  bool holds() override {
    remembers_ = true;
    const auto address = ask_address();
    return remembers_ && (!address || address->s_addr == address_.s_addr);
  }
  void unmap(std::uint16_t port) override {
    if (!open_) return;
    if (sendnewportmappingrequest(&natpmp_, NATPMP_PROTOCOL_UDP, port, 0, 0) < 0) return;
    answer(NATPMP_RESPTYPE_UDPPORTMAPPING, port, taken_back_within);  // or it is asked twice
  }

 private:
  std::optional<in_addr> ask_address() {
    if (!open_ || sendpublicaddressrequest(&natpmp_) < 0) return std::nullopt;
    const auto heard = answer(NATPMP_RESPTYPE_PUBLICADDRESS, 0);
    if (!heard) return std::nullopt;
    return heard->pnu.publicaddress.addr;
  }
  /// The library asks again after 250 ms, then twice as long. So one question may have several
  /// answers, and what comes first may belong to the question before.
  std::optional<natpmpresp_t> answer(std::uint16_t type, std::uint16_t port,
                                     std::chrono::milliseconds within = answer_within) {
    const auto until = clock::now() + within;
    natpmpresp_t response;
    while (clock::now() < until) {
      const int status = readnatpmpresponseorretry(&natpmp_, &response);
      if (status == 0) {
        const std::chrono::seconds epoch(response.epoch);
        remembers_ = memory_.holds(epoch, clock::now()) && remembers_;
        const bool other = response.type == NATPMP_RESPTYPE_UDPPORTMAPPING &&
                           response.pnu.newportmapping.privateport != port;
        if (response.type == type && !other) return response;
        natpmp_.has_pending_request = 1;
      } else if (status == NATPMP_TRYAGAIN) {
        timeval wait{};
        getnatpmprequesttimeout(&natpmp_, &wait);
        pollfd one{natpmp_.s, POLLIN, 0};
        const auto ms = wait.tv_sec * 1000 + wait.tv_usec / 1000;
        ::poll(&one, 1, static_cast<int>(std::clamp<long>(ms, 1, 250)));
      } else {
        return std::nullopt;
      }
    }
    return std::nullopt;
  }

  natpmp_t natpmp_{};
  bool open_;
  gateway_memory memory_;
  bool remembers_ = true;  ///< As far as was heard since `holds` began.
  in_addr address_{};
};

class upnp_asker final : public asker {
 public:
  upnp_asker() {
    int error = 0;
    const std::unique_ptr<UPNPDev, decltype(&freeUPNPDevlist)> devices(
        upnpDiscover(discover_ms, nullptr, nullptr, UPNP_LOCAL_PORT_ANY, 0, 2, &error),
        &freeUPNPDevlist);
    if (!devices) return;
#if MINIUPNPC_API_VERSION >= 18
    const int status = UPNP_GetValidIGD(devices.get(), &urls_, &data_, inner_.data(),
                                        static_cast<int>(inner_.size()), nullptr, 0);
#else
    const int status = UPNP_GetValidIGD(devices.get(), &urls_, &data_, inner_.data(),
                                        static_cast<int>(inner_.size()));
#endif
    open_ = status == 1;
    if (status != 0 && !open_) FreeUPNPUrls(&urls_);
  }
  upnp_asker(const upnp_asker&) = delete;
  upnp_asker& operator=(const upnp_asker&) = delete;
  ~upnp_asker() override {
    if (open_) FreeUPNPUrls(&urls_);
  }
  /// Others reach it at the same port: only some gateways choose another.
  std::optional<mapping> map(std::uint16_t port, std::uint16_t /*outer*/) override {
    if (!open_) return std::nullopt;
    std::array<char, 40> address{};
    in_addr ip{};
    if (UPNP_GetExternalIPAddress(urls_.controlURL, service(), address.data()) != 0 ||
        ::inet_pton(AF_INET, address.data(), &ip) != 1)
      return std::nullopt;
    const auto text = std::to_string(port);
    const auto add = [&](const std::string& seconds) {
      return UPNP_AddPortMapping(urls_.controlURL, service(), text.c_str(), text.c_str(),
                                 inner_.data(), "starling", "UDP", nullptr, seconds.c_str());
    };
    constexpr int only_for_ever = 725;
    int status = add(std::to_string(wanted.count()));
    if (status == only_for_ever) status = add("0");
    if (status != 0) return std::nullopt;
    mapped_ = text;
    return mapping{place_of(ip, port, nat_origin::upnp), wanted};
  }
  bool holds() override {
    std::array<char, 40> client{};
    std::array<char, 6> port{};
    constexpr int no_such_entry = 714;
    return UPNP_GetSpecificPortMappingEntry(urls_.controlURL, service(), mapped_.c_str(), "UDP",
                                            nullptr, client.data(), port.data(), nullptr, nullptr,
                                            nullptr) != no_such_entry;
  }
  void unmap(std::uint16_t port) override {
    if (!open_) return;
    UPNP_DeletePortMapping(urls_.controlURL, service(), std::to_string(port).c_str(), "UDP",
                           nullptr);
  }

 private:
  const char* service() const {
    return data_.first.servicetype;
  }

  UPNPUrls urls_{};
  IGDdatas data_{};
  std::array<char, 64> inner_{};
  std::string mapped_;
  bool open_ = false;
};

}  // namespace

gateway_mapping::gateway_mapping(std::uint16_t port, found on_found)
    : port_(port),
      on_found_(std::move(on_found)),
      thread_(messages::start_thread(
          [this](const std::exception_ptr& /*problem*/) {
            return ended_within(longest_pause) ? messages::after_failure::end
                                               : messages::after_failure::restart;
          },
          [this] { run(); })) {}

gateway_mapping::~gateway_mapping() {
  {
    const std::scoped_lock lock(mutex_);
    ended_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

bool gateway_mapping::ended_within(std::chrono::milliseconds time) {
  std::unique_lock lock(mutex_);
  return changed_.wait_for(lock, time, [this] { return ended_; });
}

void gateway_mapping::run() {
  std::unique_ptr<asker> able;  // the last that could
  auto outer = port_;
  const auto ask = [&]() -> std::optional<mapping> {
    if (able) {
      if (const auto again = able->map(port_, outer)) return again;
    }
    // There was nobody, or the network is another one by now.
    std::unique_ptr<asker> other = std::make_unique<pmp_asker>();
    auto got = other->map(port_, outer);
    if (!got && !ended_within(std::chrono::seconds(0))) {
      other = std::make_unique<upnp_asker>();
      got = other->map(port_, outer);
    }
    if (got) able = std::move(other);
    return got;
  };
  // Until it is time to ask again, or the gateway has forgotten; answers whether it has to end.
  const auto rest = [&](std::chrono::seconds time) {
    for (const auto until = clock::now() + time; clock::now() < until;) {
      const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - clock::now());
      if (ended_within(std::min<std::chrono::milliseconds>(left, looked_at_after))) return true;
      if (clock::now() < until && !able->holds()) return false;
    }
    return false;
  };
  for (auto again = asked_again_after;;) {
    const auto got = ask();
    if (got) {
      outer = got->at.at.port;
      on_found_(got->at);
    }
    if (got ? rest(renewed_after(std::min(got->lasts, wanted))) : ended_within(again)) break;
    again = got ? asked_again_after : std::min(2 * again, longest_pause);
  }
  if (able) able->unmap(port_);
}

}  // namespace starling::transports
