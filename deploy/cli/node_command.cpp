#include <memory>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/network/host/bans/ban_text.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/run_command.hpp"
#include "deploy/config/document.hpp"

namespace starling::deploy {

void add_node(CLI::App& program, int& status) {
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
      ->add_option("--data", host.data,
                   "This host's local data table, for a federated program or where `data.path` "
                   "contains `{host}`. It is not shared with other hosts")
      ->envname("STARLING_DATA")
      ->type_name("FILE");
  command
      ->add_option("--listen", host.listen,
                   "Address to listen on. Default: this host's address in the swarm file")
      ->type_name("HOST:PORT");
  command
      ->add_option(
          "--evidence", host.evidence,
          "Save rejected updates from other hosts, with their signatures, in this directory")
      ->type_name("DIR");
  command
      ->add_option("--outgoing", host.outgoing,
                   "Record all messages sent to other hosts in this file, as a msgpack stream, "
                   "before compression and encryption")
      ->type_name("FILE");
  command
      ->add_option("--ledger", host.ledger,
                   "This host's privacy ledger, instead of `privacy.ledger`. With it, the host "
                   "refuses a swarm file whose run is not private")
      ->check([](const std::string& path) { return path.empty() ? "the name is empty" : ""; })
      ->type_name("FILE");
  command
      ->add_option("--certificate", host.certificate,
                   "This host's certificate (PEM) for mutual TLS. Required for `wss://` addresses "
                   "and for non-loopback `HOST:PORT` addresses")
      ->type_name("FILE");
  command->add_option("--tls-key", host.tls_key, "Private key for `--certificate`")
      ->type_name("FILE");
  command
      ->add_option("--ca", host.authority,
                   "Certificate of the CA that signed the certificates of all hosts")
      ->type_name("FILE");
  command
      ->add_option("--replicate", a->replicate.list,
                   "Send a copy of the swarm file and a guest slot to each standby machine in this "
                   "list, created by `starling approve`")
      ->type_name("FILE");
  add_count(*command, "--replicate-above", a->replicate.above,
            "Start replicating when more than `N` nodes take part in a round", 0, 1023)
      ->needs("--replicate");
  command->callback([a, &status] {
    if (a->host->key.empty()) a->host->key = a->host->name + ".key";
    if (a->file != standard_input) a->host->bans = actors::default_ban_file(a->file);
    status = run(*a);
  });
}

}  // namespace starling::deploy
