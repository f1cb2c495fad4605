#include "actors/metrics/metrics_page_driver.hpp"

#include <prometheus/collectable.h>
#include <prometheus/text_serializer.h>

#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <condition_variable>
#include <ctime>
#include <mutex>
#include <system_error>
#include <utility>
#include <vector>

#include "actors/core/spawn/health_driver.hpp"
#include "actors/metrics/collector_driver.hpp"
#include "actors/metrics/metric_text_driver.hpp"
#include "actors/metrics/metrics_site.hpp"
#include "actors/metrics/process_metrics_driver.hpp"
#include "transports/channel/now_driver.hpp"
#include "transports/http/server_driver.hpp"

namespace starling::actors {
namespace {

constexpr std::array<std::string_view, 4> rejection_reasons = {"malformed", "too_long", "too_slow",
                                                               "too_many"};

/// Returns what is wrong with HOST:PORT, or nothing.
std::string address_problem(const std::string& host_port) {
  const auto colon = host_port.rfind(':');
  if (colon == std::string::npos || colon == 0)
    return "expected HOST:PORT, for example 127.0.0.1:9464";
  const auto host = host_port.substr(0, colon);
  const bool in_brackets = host.size() > 2 && host.starts_with('[') && host.ends_with(']');
  if (!in_brackets && host.find_first_of(":[],") != std::string::npos)
    return "HOST must be a name, an IPv4 address, or an IPv6 address in brackets";
  const char* end = host_port.data() + host_port.size();
  std::uint16_t port = 0;
  const auto [stop, error] = std::from_chars(host_port.data() + colon + 1, end, port);
  return error == std::errc{} && stop == end ? "" : "the port must be a number from 0 to 65535";
}

std::string date_field() {
  const auto now = std::time(nullptr);
  std::tm parts{};
  gmtime_r(&now, &parts);
  std::array<char, 64> text{};
  std::strftime(text.data(), text.size(), "Date: %a, %d %b %Y %T GMT\r\n", &parts);
  return text.data();
}

/// The second route has a thread, on which it waits for the actors.
const transports::http_route& route_of(const std::vector<transports::http_route>& routes,
                                       const transports::http_request& head) {
  return routes[head.path.starts_with("/healthz") || head.path.starts_with("/readyz") ? 1 : 0];
}

}  // namespace

struct metrics_page::state {
  state(const std::string& address, const std::string& token)
      : server({.address = address,
                .connections_max =
                    static_cast<std::size_t>(std::clamp(::sysconf(_SC_OPEN_MAX) / 4, 2L, 256L)),
                .limits = {std::chrono::seconds(10), true, 1 << 20},
                .prefer_ipv4 = true}) {
    const auto handler = [this, token](const transports::http_request& request, const auto&) {
      const auto began = transports::now();
      auto response = metrics_site(
          request, [this] { return text(); }, ready, [] { return health_problem(); }, token);
      if (response.status != 401 && request.fields.contains("x-prometheus-scrape-timeout-seconds"))
        note_scrape(*request.session, began);
      return response;
    };
    transports::http_service service;
    service.routes = {{"", "", handler, transports::http_guard::access::anybody, 0, {.threads = 0}},
                      {"", "", handler, transports::http_guard::access::anybody, 0, {"health", 1}}};
    service.admit = route_of;
    service.reject = [this](const std::exception& error) { return reject(error); };
    service.dropped = [this](std::string_view reason) { count(reason); };
    service.common_fields = date_field;
    server.serve(std::move(service));
  }

  transports::http_response reject(const std::exception& error) {
    const auto* unreadable = dynamic_cast<const transports::http_error*>(&error);
    if (unreadable == nullptr) return status_page(500);
    const int status = unreadable->status == 413 ? 400 : unreadable->status;
    count(status == 414 || status == 431 ? "too_long" : "malformed");
    return status_page(status);
  }

  void note_scrape(transports::http_session& session, messages::time_point began) {
    session.on_close = [this, began] {
      const std::scoped_lock lock(mutex);
      scrapes = {scrapes[1], began};
      scraped.notify_all();
    };
  }

  void count(std::string_view reason) {
    ++rejected.at(std::ranges::find(rejection_reasons, reason) - rejection_reasons.begin());
  }

  [[nodiscard]] std::string text() const {
    auto all = shown.Collect();
    prometheus::MetricFamily own{
        "starling_http_refused_total",
        "Connections to the metrics endpoint that were rejected, by reason.",
        prometheus::MetricType::Counter,
        {}};
    for (std::size_t i = 0; i < rejected.size(); ++i) {
      auto& metric = own.metric.emplace_back();
      metric.label.push_back({"reason", std::string(rejection_reasons[i])});
      metric.counter.value = static_cast<double>(rejected[i]);
    }
    all.push_back(std::move(own));
    const std::scoped_lock lock(mutex);
    const bool has_version =
        std::ranges::count(all, "starling_build_info", &prometheus::MetricFamily::name) > 0;
    return prometheus::TextSerializer{}.Serialize(all) + (more_text ? more_text() : "") +
           process.text() + (has_version ? "" : build_metric_text());
  }

  metric_sources shown;
  process_metrics process;
  mutable std::mutex mutex;
  std::function<std::string()> more_text;
  std::array<messages::time_point, 2> scrapes{};  ///< When Prometheus's last two began.
  std::condition_variable scraped;
  std::atomic<bool> ready{true};
  std::array<std::atomic<std::uint64_t>, rejection_reasons.size()> rejected{};
  transports::http_server server;  ///< Last, because its thread uses the other members.
};

metrics_page::metrics_page(std::unique_ptr<state> of) : state_(std::move(of)) {}
metrics_page::~metrics_page() = default;

messages::result<std::unique_ptr<metrics_page>, std::string> metrics_page::listen(
    const std::string& host_port, const std::string& token) {
  if (const auto problem = address_problem(host_port); !problem.empty())
    return messages::failure{"cannot serve metrics on \"" + host_port + "\": " + problem};
  try {
    return std::unique_ptr<metrics_page>(
        new metrics_page(std::make_unique<state>(host_port, token)));
  } catch (const transports::connection_error& error) {
    return messages::failure{std::string("cannot serve metrics on ") + error.what()};
  }
}

void metrics_page::show(std::shared_ptr<prometheus::Collectable> what) {
  state_->shown.add(std::move(what));
}

std::uint16_t metrics_page::port() const {
  return state_->server.port();
}

std::string metrics_page::text() const {
  return state_->text();
}

void metrics_page::set_ready(bool ready) const {
  state_->ready = ready;
}

void metrics_page::show_text(std::function<std::string()> source) {
  const std::scoped_lock lock(state_->mutex);
  state_->more_text = std::move(source);
}

void metrics_page::await_scrape() const {
  std::unique_lock lock(state_->mutex);
  const auto& scrapes = state_->scrapes;
  if (scrapes[0] == messages::time_point()) return;
  const auto limit =
      std::min<messages::duration>((scrapes[1] - scrapes[0]) * 3 / 2, std::chrono::seconds(90));
  state_->scraped.wait_for(lock, limit, [&, now = transports::now()] { return scrapes[1] > now; });
}

}  // namespace starling::actors
