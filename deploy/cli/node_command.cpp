#include <memory>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/host/bans/ban_text.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/run_command.hpp"
#include "deploy/config/document.hpp"

namespace starling::deploy {

void add_node(CLI::App& program, int& status) {
  auto* command = program.add_subcommand(
      "node", "Run one host of a swarm that spans several processes or machines");
  auto a = std::make_shared<run_arguments>();
  a->host.emplace();
  add_run_flags(*command, *a);
  auto& host = *a->host;
  command->add_option("--as", host.name, "Which host of hosts.list this one is")
      ->required()
      ->type_name("NAME");
  command->add_option("--key", host.key, "Its key file, as `starling keygen` makes it")
      ->required()
      ->type_name("FILE");
  command
      ->add_option("--data", host.data,
                   "This host's own table, which no other host sees: where data.path has {host} "
                   "in it")
      ->envname("STARLING_DATA")
      ->type_name("FILE");
  command
      ->add_option("--listen", host.listen,
                   "Where to listen, if not at the address in the swarm file")
      ->type_name("HOST:PORT");
  command
      ->add_option("--evidence", host.evidence,
                   "Keep updates of other hosts that are refused here, as they were signed")
      ->type_name("DIR");
  command
      ->add_option("--outgoing", host.outgoing,
                   "Write all that goes to other hosts here, as it is before it is compressed and "
                   "sealed: msgpack, one message after the other")
      ->type_name("FILE");
  command
      ->add_option("--certificate", host.certificate,
                   "Mutual TLS: this host's certificate (PEM); needed beyond loopback")
      ->type_name("FILE");
  command->add_option("--tls-key", host.tls_key, "Mutual TLS: the certificate's key")
      ->type_name("FILE");
  command->add_option("--ca", host.authority, "Mutual TLS: the authority of all certificates")
      ->type_name("FILE");
  command
      ->add_option("--replicate", a->replicate.list,
                   "Give a seat to each waiting machine on this list of `starling approve`")
      ->type_name("FILE");
  add_count(*command, "--replicate-above", a->replicate.above,
            "Once more nodes than these take part in a round", 0, 1023)
      ->needs("--replicate");
  command->callback([a, &status] {
    if (a->file != standard_input) a->host->bans = actors::default_ban_file(a->file);
    status = run(*a);
  });
}

}  // namespace starling::deploy
