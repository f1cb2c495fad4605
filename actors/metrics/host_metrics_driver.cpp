#include "actors/metrics/host_metrics_driver.hpp"

#include <map>
#include <string>

namespace starling::actors {

namespace {

const std::map<std::string_view, const char*> host_helps = {
    {"connections", "Connections established with other hosts, including reconnections."},
    {"connections_lost", "Connections with other hosts that ended."},
    {"paths_direct", "Paths found through a rendezvous server: direct."},
    {"paths_nat_pmp", "Paths found through a rendezvous server: port mapped by NAT-PMP."},
    {"paths_upnp", "Paths found through a rendezvous server: port mapped by UPnP."},
    {"paths_punched", "Paths found through a rendezvous server: UDP hole punching."},
    {"paths_relayed", "Paths found through a rendezvous server: relayed."},
    {"turned_away", "Connections that a channel's listener rejected before the handshake."},
    {"handshakes_failed", "TLS handshakes that failed or timed out."},
    {"strangers", "Handshakes from an unknown host or with the wrong key."},
    {"banned", "Connections from banned hosts."},
    {"frames_sent", "Frames encrypted for other hosts."},
    {"frames_received", "Frames from other hosts that were decrypted."},
    {"frames_dropped", "Frames not sent: too long, queue full, or no connection."},
    {"chunks_spared", "Tensor chunks not sent because the other host already had them."},
    {"chunks_bare", "Tensor chunks sent without an envelope, as the connection is proven private."},
    {"bytes_saved", "Bytes saved by tensor compression."},
    {"bytes_sent", "Bytes of encrypted frames sent to other hosts."},
    {"died", "Times that this host declared another host dead."},
    {"datagrams_sent", "Membership datagrams sent."},
    {"datagrams_received", "Membership datagrams received, from any sender."},
    {"refused", "Messages from other hosts that were rejected, by reason."},
};

void add_connection_problems(const host_counters& counters,
                             std::vector<prometheus::MetricFamily>& all) {
  all.push_back({"starling_host_connection_failures_total",
                 "Failed connections with other hosts, by reason.",
                 prometheus::MetricType::Counter,
                 {}});
  for (std::size_t i = 0; i < counters.failures.size(); ++i) {
    auto& metric = all.back().metric.emplace_back();
    metric.label.push_back({"reason", std::string(connection_failure::names[i])});
    metric.counter.value = static_cast<double>(counters.failures[i]);
  }
  if (counters.certificate_expiry == 0) return;
  all.push_back({"starling_host_certificate_expiry_timestamp_seconds",
                 "When the certificate that this host started with expires.",
                 prometheus::MetricType::Gauge,
                 {}});
  all.back().metric.emplace_back().gauge.value = static_cast<double>(counters.certificate_expiry);
}

}  // namespace

std::vector<prometheus::MetricFamily> host_metrics::Collect() const {
  std::vector<prometheus::MetricFamily> all;
  std::string_view last;
  for (const auto& figure : figures(*counters_)) {
    if (figure.name != last) {
      all.emplace_back();
      all.back().name = "starling_host_" + std::string(figure.name) + "_total";
      all.back().help = host_helps.at(figure.name);
      all.back().type = prometheus::MetricType::Counter;
      last = figure.name;
    }
    prometheus::ClientMetric metric;
    if (!figure.reason.empty()) metric.label.push_back({"reason", figure.reason});
    metric.counter.value = static_cast<double>(figure.value);
    all.back().metric.push_back(std::move(metric));
  }
  all.push_back(members());
  add_each(all);
  add_connection_problems(*counters_, all);
  return all;
}

void host_metrics::add_each(std::vector<prometheus::MetricFamily>& all) const {
  using one_host = host_counters::one_host;
  const auto add = [&](const char* name, const char* help, auto figure, bool adds_up) {
    prometheus::MetricFamily family;
    family.name = name;
    family.help = help;
    family.type = adds_up ? prometheus::MetricType::Counter : prometheus::MetricType::Gauge;
    for (const one_host& host : counters_->each) {
      // No connection is expected there, so an alert must not see a 0.
      const bool free_seat = host.seat && host.connected == 0 && host.banned == 0;
      if (!host.direct || (free_seat && figure == &one_host::connected)) continue;
      prometheus::ClientMetric metric;
      metric.label.push_back({"host", host.name});
      const auto value = static_cast<double>((host.*figure).load());
      (adds_up ? metric.counter.value : metric.gauge.value) = value;
      family.metric.push_back(std::move(metric));
    }
    if (!family.metric.empty()) all.push_back(std::move(family));
  };
  if (counters_->each.empty()) return;
  add("starling_peer_connected", "1 while the peer is connected to this host.",
      &one_host::connected, false);
  add("starling_peer_banned", "1 while the peer is banned.", &one_host::banned, false);
  add("starling_peer_round", "Round of the last update from the peer.", &one_host::round, false);
  add("starling_peer_sent_bytes_total", "Bytes of encrypted frames sent to the peer.",
      &one_host::bytes_sent, true);
  add("starling_peer_received_bytes_total", "Bytes received from the peer.",
      &one_host::bytes_received, true);
  add("starling_peer_bandwidth_bytes_per_second",
      "Measured bandwidth to the peer; 0 until a large message was sent.", &one_host::rate, false);
  if (const auto slowest = counters_->slowest.load(); slowest < counters_->each.size()) {
    prometheus::ClientMetric metric;
    metric.label.push_back({"host", counters_->each[slowest].name});
    metric.gauge.value = 1;
    all.push_back({"starling_peer_slowest",
                   "1 for the peer whose update of the last round came last.",
                   prometheus::MetricType::Gauge,
                   {metric}});
  }
}

prometheus::MetricFamily host_metrics::members() const {
  prometheus::MetricFamily family;
  family.name = "starling_hosts";
  family.help = "Hosts by membership state; all zero without the membership protocol.";
  family.type = prometheus::MetricType::Gauge;
  for (std::size_t i = 0; i < standing_names.size(); ++i) {
    prometheus::ClientMetric metric;
    metric.label.push_back({"standing", std::string(standing_names[i])});
    metric.gauge.value = static_cast<double>(counters_->members[i].load());
    family.metric.push_back(std::move(metric));
  }
  return family;
}

}  // namespace starling::actors
