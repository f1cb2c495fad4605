#include <iostream>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/fleet/metrics_flag.hpp"
#include "deploy/cli/run_command.hpp"
#include "deploy/library/guest_seat_driver.hpp"
#include "deploy/server/replication_driver.hpp"

namespace starling::deploy {

namespace {

int join(run_arguments a, const std::string& word) {
  std::optional<guest_seat> seat;
  try {
    seat.emplace(word);
  } catch (const std::runtime_error& why) {
    std::cerr << "starling: " << why.what() << '\n';
    return exit_usage;
  }
  a.file = seat->swarm_file().string();
  a.host = seat->host(*std::move(a.host));
  return run(a);
}

void add_guest_flags(CLI::App& command, run_arguments& a) {
  add_more_run_flags(command, a);
  command
      .add_option("--data", a.host.emplace().data,
                  "The guest's local data table, used when each host has its own. It is not shared "
                  "with other hosts")
      ->envname("STARLING_DATA")
      ->type_name("FILE");
}

}  // namespace

void add_join(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("join", "Join a running swarm as a guest, using a ticket");
  auto a = std::make_shared<run_arguments>();
  auto word = std::make_shared<std::string>();

  command->add_option("TICKET", *word, "Ticket printed by `starling invite`")
      ->required()
      ->type_name("");
  add_guest_flags(*command, *a);
  command->callback([a, word, &status] { status = join(*a, *word); });
}

void add_standby(CLI::App& program, int& status) {
  struct arguments : run_arguments {
    std::string listen, key, from;
  };
  auto* command =
      program.add_subcommand("standby", "Wait for a signed copy of a host's swarm, then join it");
  auto a = std::make_shared<arguments>();
  command->add_option("--listen", a->listen, "Address to listen on for the copy")
      ->required()
      ->type_name("HOST:PORT");
  command
      ->add_option(
          "--key", a->key,
          "This machine's private key file. The host must list its peer id with `starling approve`")
      ->required()
      ->type_name("FILE");
  command
      ->add_option("--from", a->from,
                   "Peer id of the host to accept a copy from. Use only a host that you trust: its "
                   "swarm file can read files and run programs on this machine")
      ->required()
      ->check(a_peer_id())
      ->type_name("PEER");
  add_guest_flags(*command, *a);
  command->callback([a, &status] {
    auto page = open_metrics_page(a->metrics.value_or(""));
    const auto copy = await_copy(a->listen, seeds_of_key(a->key), a->from, log_line);
    page.reset();  // the run opens its own
    status = join(*a, copy);
  });
}

}  // namespace starling::deploy
