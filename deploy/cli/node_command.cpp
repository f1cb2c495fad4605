#include <iostream>
#include <memory>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/core/compatibility/swarm_facts.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/network/host/bans/ban_text.hpp"
#include "actors/network/host/connection_check_driver.hpp"
#include "actors/network/host_data_driver.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/run_command.hpp"
#include "deploy/config/document.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/own_host_driver.hpp"

namespace starling::deploy {

namespace {

int check_connections(const run_arguments& a) {
  const auto overrides = swarm_overrides(a);
  if (!overrides) return refuse(overrides.error());
  const auto file = read_swarm_file(a.file, *overrides, a.defaults());
  if (!file) return refuse(file.error());
  try {
    if (!file->options.program.enabled())
      actors::plan_swarm(file->options, {}, {.known = actors::run_context::stage::swarm});
  } catch (const invalid_swarm& e) {
    return refuse(error_at(*file, e.key(), e.what()));
  }
  auto flags = *a.host;
  flags.on_mismatch = [](std::string_view, std::string_view) {};  // so that settings are compared
  const auto run = std::make_shared<actors::plan>(actors::plan_without_data(file->options));
  const auto settings =
      own_host(flags, *run, [](const run_news& news) { std::cerr << news.text + '\n'; });
  if (!settings) {
    const auto& wrong = settings.error();
    return refuse(error_at(*file, wrong.flag + wrong.key, wrong.why));
  }
  const auto missing = actors::unreachable_hosts(run, *settings);
  for (const auto host : missing)
    std::cout << "no connection with " << run->options.hosts.list[host].name << '\n';
  if (missing.empty()) std::cout << "connected with all hosts\n";
  return missing.empty() ? exit_success : exit_failed;
}

void add_tls_flags(CLI::App& command, host_flags& host) {
  command
      .add_option("--certificate", host.certificate,
                  "This host's certificate (PEM) for mutual TLS. Required for `wss://` addresses "
                  "and for non-loopback `HOST:PORT` addresses")
      ->type_name("FILE");
  command.add_option("--tls-key", host.tls_key, "Private key for `--certificate`")
      ->type_name("FILE");
  command
      .add_option("--ca", host.authority,
                  "Certificate of the CA that signed the certificates of all hosts")
      ->type_name("FILE");
}

}  // namespace

CLI::App& add_node_command(CLI::App& program, int& status,
                           std::function<int(const run_arguments&)> run_host) {
  auto* command =
      program.add_subcommand("node", "Run one host of a multi-process or multi-machine swarm");
  auto a = std::make_shared<run_arguments>();
  a->host.emplace();
  add_run_flags(*command, *a);
  auto& host = *a->host;
  command->add_option("--as", host.name, "Name of this host in `hosts.list`")
      ->required()
      ->type_name("NAME");
  command
      ->add_option(
          "--key", host.key,
          "This host's private key file, created by `starling keygen`. Default: `NAME.key`")
      ->type_name("FILE");
  command
      ->add_option(
          "--data", host.data,
          "This host's local data, for a script, a federated program, or where `data.path` "
          "contains `{host}`. It is not shared with other hosts")
      ->envname("STARLING_DATA")
      ->type_name("FILE");
  command
      ->add_option("--listen", host.listen,
                   "Address to listen on. Default: this host's address in the swarm file")
      ->type_name("HOST:PORT");
  command
      ->add_option("--evidence", host.evidence,
                   "Save rejected updates from other hosts, with their signatures, in this folder")
      ->type_name("DIR");
  command
      ->add_option("--outgoing", host.outgoing,
                   "Record all messages sent to other hosts in this file, as a msgpack stream, "
                   "before compression and encryption")
      ->type_name("FILE");
  command
      ->add_option("--ledger", host.ledger,
                   "This host's privacy ledger, instead of `privacy.ledger`. With it, the host "
                   "rejects a swarm file whose run is not private")
      ->check([](const std::string& path) { return path.empty() ? "the name is empty" : ""; })
      ->type_name("FILE");
  add_tls_flags(*command, host);
  command
      ->add_option("--replicate", a->replicate.list,
                   "Send a copy of the swarm file and a guest slot to each standby machine in this "
                   "list, created by `starling approve`")
      ->type_name("FILE");
  add_count(*command, "--replicate-above", a->replicate.above,
            "Start replicating when more than `N` nodes take part in a round", 0, 1023)
      ->needs("--replicate");
  add_count(
      *command, "--smallest-cell", host.smallest_cell,
      "Name no category or class of fewer training rows to the other hosts, nor of fewer than 3", 0,
      1'000'000'000);
  command
      ->add_flag("--plan", a->is_plan,
                 "The file is a federation's signed plan, as `starling site serve` writes it. It "
                 "gets no conditional defaults, and nothing overrides it")
      ->excludes("--set", "--seed", "--script", "--module", "--arguments", "--config", "--ranks");
  const auto* check = command->add_flag("--check")->description(
      "Only test the connections to the other hosts, which must be running or checking too");
  command->callback([a, check, &status, run_host = std::move(run_host)] {
    if (a->host->key.empty()) a->host->key = a->host->name + ".key";
    if (a->file != standard_input) a->host->bans = actors::default_ban_file(a->file);
    status = *check ? check_connections(*a) : run_host(*a);
  });
  return *command;
}

void add_node(CLI::App& program, int& status) {
  add_node_command(program, status, [](const run_arguments& a) { return run(a); });
}

}  // namespace starling::deploy
