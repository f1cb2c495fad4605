#include "actors/metrics/host_metrics_driver.hpp"

#include <map>
#include <string>

namespace starling::actors {

namespace {

const std::map<std::string_view, const char*> host_helps = {
    {"connections", "Connections with other hosts, made again after a loss included."},
    {"connections_lost", "Connections with other hosts that ended."},
    {"paths_direct", "Paths found with a rendezvous: at an address of the other host's own."},
    {"paths_nat_pmp", "Paths found with a rendezvous: at a port mapped by NAT-PMP."},
    {"paths_upnp", "Paths found with a rendezvous: at a port mapped by UPnP."},
    {"paths_punched", "Paths found with a rendezvous: by UDP hole punching."},
    {"paths_relayed", "Paths found with a rendezvous: relayed by it."},
    {"turned_away", "Connections that a channel's listener refused before a greeting."},
    {"handshakes_failed", "TLS handshakes that failed or took too long."},
    {"strangers", "Greetings by nobody that the swarm file names, or with another key."},
    {"banned", "Connections of hosts that are kept out."},
    {"frames_sent", "Frames sealed for other hosts."},
    {"frames_received", "Frames of other hosts that were opened."},
    {"frames_dropped", "Frames that were not sent: too long, no room, or no connection."},
    {"chunks_spared", "Chunks of large tensors that the other host has had before."},
    {"bytes_saved", "Bytes by which compression has made tensors shorter."},
    {"bytes_sent", "Bytes of frames sealed for other hosts."},
    {"died", "Times that a host was declared dead here."},
    {"datagrams_sent", "Datagrams of the membership that were sent."},
    {"datagrams_received", "Datagrams that came, whoever they are from."},
    {"refused", "What came from other hosts and was refused, by reason."},
};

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
  add("starling_peer_connected", "1 while another host is connected with this one.",
      &one_host::connected, false);
  add("starling_peer_banned", "1 while another host is kept out.", &one_host::banned, false);
  add("starling_peer_round", "Round of the last proposal from another host.", &one_host::round,
      false);
  add("starling_peer_sent_bytes_total", "Bytes of frames sealed for another host.",
      &one_host::bytes_sent, true);
  add("starling_peer_received_bytes_total", "Bytes that another host has sent.",
      &one_host::bytes_received, true);
}

prometheus::MetricFamily host_metrics::members() const {
  prometheus::MetricFamily family;
  family.name = "starling_hosts";
  family.help = "Hosts by what this one holds them for; all zero where nobody looks.";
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
