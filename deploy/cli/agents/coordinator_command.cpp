#include <thread>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/agents/agent_flags.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/server/agents/coordinator_driver.hpp"

namespace starling::deploy {

namespace {

struct coordinator_flags {
  agent_flags agent{.config = {}, .options = {.name = "coordinator"}, .gun = {}};
  web_options page{coordinator_address_default};
  std::string state = "runs/coordinator";
};

void run_coordinator(coordinator_flags& flags) {
  flags.agent.options.folder = flags.state;
  transports::raise_open_files_limit();
  coordinator_server server(flags.page, flags.agent.options);
  const auto relay = start_gun_relay(server.agent(), flags.agent);
  log_line("page at " + server.url() + "\nbrowser agent at " + server.url() + "/agent/\nsigns as " +
           messages::to_hex(server.agent().id().bytes()) + server.token_notice(logs_to_terminal()));
  if (!transports::names_loopback(flags.page.address) && flags.page.certificate.empty())
    log_line("warning: the token and new tickets travel in the clear; see --page-certificate");
  for (; !asked_to_end(); std::this_thread::sleep_for(std::chrono::milliseconds(100)))
    server.update();
}

}  // namespace

void add_coordinator(CLI::App& program) {
  auto& command = *program.add_subcommand(
      "coordinator", "Run the server that agents join, with a job queue and a live page");
  const auto flags = std::make_shared<coordinator_flags>();
  add_page_flags(command, flags->page);
  command.remove_option(command.get_option("--page"));
  command
      .add_option("--listen", flags->page.address,
                  "Accept agents and serve the live page at this address. Port 0 selects a free "
                  "port and prints it")
      ->capture_default_str()
      ->type_name("HOST:PORT");
  command
      .add_option("--state", flags->state,
                  "Folder for the coordinator's key and token, the agents' logs and the job queue")
      ->capture_default_str()
      ->type_name("DIR");
  add_count(command, "--max-agents", flags->agent.options.agents_max,
            "Maximum number of agents that are connected at one time", 1, 10'000);
  add_agent_flags(command, flags->agent);
  command.callback([flags, &command] {
    complete_agent_flags(command, flags->agent);
    run_agent_command([&] { run_coordinator(*flags); });
  });
}

}  // namespace starling::deploy
