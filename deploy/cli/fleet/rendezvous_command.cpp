#include <csignal>
#include <cstdint>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/metrics/metrics_page_driver.hpp"
#include "actors/metrics/rendezvous_metrics_driver.hpp"
#include "actors/network/host/wire/address.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/config/swarm_file.hpp"
#include "messages/security/octets.hpp"
#include "transports/nat/rendezvous_driver.hpp"

namespace starling::deploy {

namespace {

struct rendezvous_arguments {
  std::string listen;
  std::vector<std::string> allow;
  std::optional<std::string> swarm;
  std::optional<std::string> metrics;
  std::uint16_t relay_ports = transports::rendezvous_settings{}.relay_ports;
};

/// Whoever wants it to end waits to be asked for, in every thread that is made from here on.
sigset_t held_signals() {
  sigset_t held;
  sigemptyset(&held);
  sigaddset(&held, SIGINT);
  sigaddset(&held, SIGTERM);
  if (!outlives_terminal()) sigaddset(&held, SIGHUP);
  pthread_sigmask(SIG_BLOCK, &held, nullptr);
  return held;
}

int serve_rendezvous(const rendezvous_arguments& a) {
  const auto at = actors::parse_datagram_address(a.listen);
  if (!at) return refuse("--listen: " + at.error());
  auto allow = a.allow;
  if (a.swarm) {
    const auto file = read_command_swarm(*a.swarm);
    if (!file) return refuse(file.error());
    for (const auto& host : file->options.hosts.list) allow.push_back(host.peer);
    if (allow.empty()) return refuse("--swarm: " + *a.swarm + " names no hosts");
  }
  transports::rendezvous_settings settings;
  settings.relay_ports = a.relay_ports;
  for (const auto& text : allow) {
    const auto id = messages::octets_from_hex<messages::peer_id>(text);
    if (!id) return refuse("'" + text + "' is not a peer id, which has 64 hexadecimal digits");
    settings.allowed.insert(*id);
  }
  outlive_readers();
  const auto stop = held_signals();
  const auto server = transports::rendezvous_server::open(*at, settings);
  if (!server) return refuse("--listen: " + server.error());
  if (const auto& found = (*server)->shadowed_by(); !found.empty()) {
    std::cerr << at->host << " is " << found << " here: listening at all addresses\n";
  }
  std::unique_ptr<actors::metrics_page> page;
  if (a.metrics) {
    auto listening = actors::metrics_page::listen(*a.metrics);
    if (!listening) return refuse("--metrics: " + listening.error());
    page = *std::move(listening);
    page->show(std::make_shared<actors::rendezvous_metrics>(**server));
    std::cerr << "metrics on port " << page->port() << '\n';
  }
  std::cerr << "rendezvous at UDP port " << (*server)->port() << ", "
            << (settings.allowed.empty()
                    ? "open to any host"
                    : "for " + std::to_string(settings.allowed.size()) + " hosts")
            << std::endl;
  int signal = 0;
  sigwait(&stop, &signal);
  for (const auto& [name, count] : (*server)->counts()) {
    if (count > 0) std::cout << name << ' ' << count << '\n';
  }
  return exit_success;
}

}  // namespace

void add_rendezvous(CLI::App& program, int& status) {
  auto* command =
      program.add_subcommand("rendezvous", "Run a server for NAT traversal and host discovery");
  auto a = std::make_shared<rendezvous_arguments>();
  command
      ->add_option("--listen", a->listen,
                   "UDP address to listen on. All hosts must be able to reach it")
      ->required()
      ->type_name("HOST:PORT");
  command
      ->add_option(
          "--allow", a->allow,
          "Allow the host with this peer id. If any host is listed, all others are rejected")
      ->type_name("PEER_ID");
  command->add_option("--swarm", a->swarm, "Allow the hosts listed in this swarm file")
      ->type_name("FILE");
  command->add_option("--metrics", a->metrics, "Serve Prometheus metrics at this address")
      ->type_name("HOST:PORT");
  command
      ->add_option("--relay-ports", a->relay_ports,
                   "Number of ports, following the listening port, that relay traffic between "
                   "hosts without a direct path. With 0, relaying is disabled")
      ->transform(whole_number(0, 1024))
      ->capture_default_str()
      ->type_name("N");
  command->footer(
      "Hosts use this server when their address starts with `nat://` or when `hosts.beacon` names "
      "it. The server runs until Ctrl-C or SIGTERM and then prints its counters. It cannot read "
      "the traffic that it relays.");
  command->callback([a, &status] { status = serve_rendezvous(*a); });
}

void register_nat(command_registry& into) {
  into.commands.add([](CLI::App& app, const auto&, int& status) { add_rendezvous(app, status); });
}

}  // namespace starling::deploy
