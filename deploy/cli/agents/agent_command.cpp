
#include <future>
#include <iostream>
#include <list>
#include <thread>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <iomanip>
#include <sstream>

#include "actors/jobs/worker/runtime/remote_worker_driver.hpp"
#include "actors/knowledge/agent/agent_setup_driver.hpp"
#include "actors/knowledge/mcp/mcp_driver.hpp"
#include "actors/knowledge/mcp/shared_folder_driver.hpp"
#include "actors/system/passing_folder_driver.hpp"
#include "deploy/cli/agents/agent_admission_commands.hpp"
#include "deploy/cli/agents/agent_flags.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/fleet/metrics_flag.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/jobs/job_client_driver.hpp"
#include "deploy/server/agents/coordinator_driver.hpp"

namespace starling::deploy {

namespace {

constexpr std::chrono::milliseconds agent_poll_interval{100};

struct member_flags {
  std::string metrics;
  agent_flags agent;
  job_server coordinator{""};
  std::string folder;
  std::string role;
  std::vector<std::string> has;
  std::vector<std::string> native_tasks;
  bool mcp = false;
};

/// Runs an agent's share of the coordinator's jobs, on a thread of its own.
class agent_worker {
 public:
  agent_worker(const member_flags& flags, const knowledge::agent_options& agent) {
    actors::remote_worker_options options{
        .process = {.name = agent.name, .capabilities = flags.has, .log = agent.log},
        .urls = {knowledge::coordinator_http_url(flags.coordinator.url)},
        .authority = flags.coordinator.authority,
        .ticket = knowledge::load_agent_ticket(agent.ticket)};
    for (const auto& task : flags.native_tasks)
      options.process.capabilities.push_back("task:" + task);
    ended_ = std::async(std::launch::async,
                        [this, options] { actors::run_remote_worker(options, stop_); });
  }
  ~agent_worker() { stop_ = true; }

  /// Throws what has ended the worker.
  void check() {
    if (ended_.valid() && ended_.wait_for(std::chrono::seconds(0)) == std::future_status::ready)
      ended_.get();
  }

 private:
  std::atomic<bool> stop_ = false;
  std::future<void> ended_;  ///< Last, because its destructor waits for the thread.
};

/// The options with a ticket: the given one, the folder's, or a new one from the coordinator.
knowledge::agent_options options_of_member(const member_flags& flags) {
  auto options = flags.agent.options;
  options.folder = flags.folder;
  options.authority = flags.coordinator.authority;
  if (options.ticket.starts_with("starling-ticket-1:"))
    throw CLI::ValidationError("--ticket", "give the name of a file that contains the ticket");
  const bool joins = !flags.coordinator.url.empty();
  if (!joins && !flags.mcp && flags.agent.gun.address.empty())
    throw CLI::ValidationError("give --coordinator URL, or --mcp or --gun to work alone");
  if (!joins && (!flags.role.empty() || !flags.has.empty()))
    throw CLI::ValidationError("--role and --has need --coordinator");
  const auto kept = options.folder / "ticket";
  if (options.ticket.empty() && !flags.folder.empty() && exists(kept)) options.ticket = kept;
  if (options.ticket.empty() && joins) options.ticket = knowledge::ticket_in_folder(options.folder);
  auto role = flags.role.empty() ? "scout" : flags.role;
  if (!options.ticket.empty()) role = knowledge::load_agent_ticket(options.ticket).invitation.role;
  if (!flags.role.empty() && flags.role != role)
    throw CLI::ValidationError("--role", "the ticket is for a " + role + ", not a " + flags.role);
  if (role == "scout" && !flags.has.empty())
    throw CLI::ValidationError("--has", "a scout runs no jobs");
  if (joins && role == "specialist" && flags.has.empty() && flags.native_tasks.empty())
    throw CLI::ValidationError("a specialist runs only jobs that need a capability: give --has");
  if (!joins || !options.ticket.empty()) return options;
  options.ticket = request_agent_ticket(flags.coordinator, role, std::chrono::years(10));
  if (!flags.folder.empty()) {
    if (create_directories(options.folder))
      permissions(options.folder, std::filesystem::perms::owner_all);
    write_ticket_file(kept, options.ticket);
  }
  return options;
}

/// What the processes that share a folder must agree on.
std::string shared_settings(const member_flags& flags) {
  const auto& o = flags.agent.options;
  std::ostringstream all;
  all << flags.coordinator.url << ' ' << (o.model.empty() ? o.model : weakly_canonical(o.model))
      << o.dimension << ' ' << o.step << ' ' << o.byzantine.value_or(SIZE_MAX)
      << std::quoted(o.text_prefix) << std::quoted(o.query_prefix);
  if (!o.ticket.empty())
    all << messages::to_hex(knowledge::load_agent_ticket(o.ticket).invitation.guest.bytes());
  return all.str();
}

void run_member(const member_flags& flags) {
  std::optional<knowledge::mcp_streams> streams;
  if (flags.mcp) {
    streams.emplace(flags.folder, shared_settings(flags));
    while (!streams->owns_folder()) {
      if (asked_to_end() || !streams->forward()) return;
    }
  }
  auto options = options_of_member(flags);
  const auto& url = flags.coordinator.url;
  auto local = url.empty() ? knowledge::agent(options) : knowledge::agent::join(url, options);
  const auto relay = start_gun_relay(local, flags.agent);
  const auto page = open_metrics_page(flags.metrics);
  options.ticket = local.ticket();
  // Otherwise the next start without --ticket would go back to the ticket that was requested first.
  if (const auto kept = options.folder / "ticket";
      !flags.folder.empty() && !flags.agent.options.ticket.empty() && exists(kept))
    write_ticket_file(kept, options.ticket, true);
  std::optional<agent_worker> worker;
  if (!url.empty() && local.role() != "scout") worker.emplace(flags, options);
  log_line((url.empty() ? "works alone" : "runs as " + local.role()) + " and signs as " +
           messages::to_hex(local.id().bytes()));
  if (url.empty() && flags.folder.empty())
    log_line("warning: without --folder, nothing is kept when the agent ends");
  while (!asked_to_end()) {
    if (worker) worker->check();
    if (flags.mcp) {
      if (!streams->serve(local, STARLING_VERSION)) break;
    } else {
      if (const auto reason = local.rejection()) throw std::runtime_error(*reason);
      std::this_thread::sleep_for(agent_poll_interval);
    }
  }
  if (!url.empty() && !local.rejection() && !local.sync(std::chrono::seconds(1))) {
    log_line(std::string("warning: the coordinator may lack the latest writes") +
             (flags.folder.empty() ? "" : "; they are sent at the next start"));
  }
}

void run_agents_demo(const std::string& address, bool once) {
  struct experience {
    const char* action;
    double reward;
    const char* text;
  };
  constexpr std::array experiences{
      experience{"restart", 0.1, "Restarting the database helps for a minute"},
      experience{"add_index", 0.8, "The orders table has no index on the customer"},
      experience{"add_cache", 0.4, "The cache serves stale prices"}};
  const actors::passing_folder folder;
  if (folder.path().empty()) throw std::runtime_error("cannot create a temporary folder");
  coordinator_server server({address}, {.folder = folder.path(), .name = "demo", .log = log_line});
  std::vector<knowledge::agent> agents;
  std::list<agent_worker> workers;
  member_flags flags;
  flags.coordinator.url = server.url();
  for (const auto& one : experiences) {
    const knowledge::agent_options options{.ticket = server.agent().invite("worker"),
                                           .name = "worker-" + std::to_string(agents.size() + 1)};
    auto& local = agents.emplace_back(knowledge::agent::join(server.url(), options));
    workers.emplace_back(flags, options);
    local.learn("slow_query", one.action, one.reward);
    local.remember(one.text);
    std::cout << options.name << " tried " << one.action << ": reward " << one.reward << '\n';
  }
  // The first pass sends each agent's writes, and the second fetches the others'.
  for (std::size_t i = 0; i < 2 * agents.size(); ++i) {
    if (!agents[i % agents.size()].sync()) throw std::runtime_error("the agents did not sync");
  }
  for (std::size_t i = 0; i < agents.size(); ++i) {
    std::cout << "worker-" << i + 1 << " now chooses "
              << agents[i].best("slow_query").value().action << " and recalls \""
              << agents[i].recall("which table has no index?").at(0).text << "\"\n";
  }
  std::cout.flush();
  if (once) return;
  log_line("page at " + server.url() + server.token_notice(logs_to_terminal()) +
           "\nPress Ctrl-C to end the demo.");
  for (; !asked_to_end(); std::this_thread::sleep_for(agent_poll_interval)) server.update();
}

void add_agents_demo(CLI::App& agent) {
  auto& command =
      *agent.add_subcommand("demo", "Start a coordinator and three workers that teach each other");
  const auto address = std::make_shared<std::string>(coordinator_address_default);
  command.add_option("--listen", *address, "Address of the coordinator and its live page")
      ->capture_default_str()
      ->type_name("HOST:PORT");
  const auto* once = command.add_flag("--once")->description("Exit as soon as the workers agree");
  command.callback([address, once] {
    run_agent_command([&] { run_agents_demo(*address, once->count() > 0); });
  });
}

}  // namespace

void add_agent(CLI::App& program, const std::vector<std::string>& tasks) {
  auto& command =
      *program.add_subcommand("agent", "Run an agent that shares what it learns, or manage agents");
  const auto flags = std::make_shared<member_flags>();
  flags->native_tasks = tasks;
  command.add_option("--coordinator", flags->coordinator.url, "URL of the coordinator to join")
      ->type_name("URL");
  command
      .add_option("--ticket", flags->agent.options.ticket,
                  "File (mode 0600) with a ticket from `starling agent invite`. Default: request "
                  "one from the coordinator, and keep it in the folder")
      ->type_name("FILE");
  command
      .add_option("--role", flags->role,
                  "A worker runs any job, a specialist only those that need its capabilities, and "
                  "a scout none. Default: the ticket's role, or `scout`")
      ->check(one_word_of({"worker", "specialist", "scout"}))
      ->type_name("WORD");
  command.add_option("--has", flags->has, "Declare a capability that jobs require with `--needs`")
      ->allow_extra_args(false)
      ->type_name("WORD");
  command
      .add_option("--folder", flags->folder,
                  "Folder that keeps what the agent knows. Default: nothing is kept")
      ->type_name("DIR");
  command.add_flag("--mcp", flags->mcp,
                   "Offer memories and patterns over the Model Context Protocol on stdin and "
                   "stdout. Several such processes can share a folder");
  add_client_flags(command, flags->coordinator);
  add_metrics_flag(command, flags->metrics);
  add_agent_flags(command, flags->agent);
  add_agent_admission_commands(command);
  add_agents_demo(command);
  for (CLI::App* below : command.get_subcommands(nullptr)) {
    below->footer("");
    below->preparse_callback([&command](std::size_t /*remaining*/) {
      if (!command.parse_order().empty())
        throw CLI::ValidationError("a subcommand's options follow its name");
    });
  }
  command.callback([flags, &command] {
    if (!command.get_subcommands().empty()) return;
    complete_agent_flags(command, flags->agent);
    run_agent_command([&] { run_member(*flags); });
  });
}

void register_knowledge(command_registry& into) {
  into.commands.add([](CLI::App& app, const auto& tasks, int&) {
    add_coordinator(app);
    add_agent(app, tasks);
  });
}

}  // namespace starling::deploy
