#include "deploy/cli/agents/agent_admission_commands.hpp"

#include <algorithm>
#include <iostream>

#include "actors/knowledge/agent/agent_setup_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "deploy/cli/agents/agent_flags.hpp"
#include "deploy/jobs/job_client_driver.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/server/api/web_client_driver.hpp"
#include "deploy/server/api/web_json.hpp"

namespace starling::deploy {

namespace {

struct agent_admission_flags {
  job_server coordinator{std::string("http://") + coordinator_address_default};
  std::string role;
  std::size_t hours = 24;
  std::string out;
  std::string id;
  std::string reason = "by hand";
  bool json = false;
  bool lifts = false;
  bool adopts = false;
};

web_json ask_coordinator(const job_server& coordinator, http_request request) {
  web_client client(knowledge::coordinator_http_url(coordinator.url), coordinator.token,
                    coordinator.authority);
  return parse_object(client.ask(std::move(request)));
}

void invite_agent(const agent_admission_flags& flags) {
  if (std::error_code unknown; std::filesystem::is_regular_file(flags.out, unknown))
    throw CLI::ValidationError("--out", flags.out + " exists already (accepted: a new file)");
  const auto ticket = request_agent_ticket(
      flags.coordinator, flags.role.empty() && flags.id.empty() ? "scout" : flags.role,
      std::chrono::hours(flags.hours), flags.id);
  if (flags.out.empty()) {
    std::cout << ticket << '\n';
  } else {
    write_ticket_file(flags.out, ticket);
  }
  std::cerr << "the agent's id: "
            << messages::to_hex(knowledge::load_agent_ticket(ticket).invitation.guest.bytes())
            << '\n';
}

void list_agents(const agent_admission_flags& flags) {
  const auto all = ask_coordinator(flags.coordinator, {"GET", "/api/v1/agents"});
  if (flags.json) {
    std::cout << as_text(all) << '\n';
    return;
  }
  for (const auto& one : all.at("agents")) {
    std::cout << printable(one.value("id", "")) << ' ' << printable(one.value("role", ""))
              << (one.value("connected", false) ? " connected, " : " offline, ")
              << one.value("patterns", 0U) << " patterns, " << one.value("memories", 0U)
              << " memories " << printable(one.value("name", "")) << '\n';
  }
  for (const auto& one : all.at("bans"))
    std::cout << printable(one.value("id", "") + " banned: " + one.value("reason", ""))
              << (one.value("lifted", false) ? " (lifted)\n" : "\n");
}

void forget_memory(const agent_admission_flags& flags) {
  ask_coordinator(flags.coordinator, {"DELETE", "/api/v1/agents/memories/" + flags.id});
  std::cout << flags.id << " is forgotten\n";
}

void ban_agent(const agent_admission_flags& flags) {
  if (flags.lifts) {
    ask_coordinator(flags.coordinator, {"DELETE", "/api/v1/agents/bans/" + flags.id});
    std::cout << "the ban is lifted: start the agent in its folder with a new ticket from "
                 "`starling agent invite`\n";
    return;
  }
  if (flags.adopts) {
    ask_coordinator(flags.coordinator, {"PUT", "/api/v1/agents/former-coordinators/" + flags.id});
    std::cout << "the bans by " << flags.id << " hold here as soon as an agent brings them\n";
    return;
  }
  const auto all = ask_coordinator(flags.coordinator, {"GET", "/api/v1/agents"});
  const auto has_id = [&](const web_json& one) { return one.value("id", "") == flags.id; };
  const auto lists = [&](const web_json& list) {
    return std::any_of(list.begin(), list.end(), has_id);
  };
  if (!lists(all.at("agents")) && !lists(all.at("bans")))
    std::cerr << "warning: `starling agent list` does not have this id\n";
  ask_coordinator(
      flags.coordinator,
      {"PUT", "/api/v1/agents/bans/" + flags.id, {}, as_text({{"reason", flags.reason}})});
  std::cout << flags.id << " is banned\n";
}

}  // namespace

std::string request_agent_ticket(const job_server& coordinator, const std::string& role,
                                 std::chrono::seconds valid_for, const std::string& renewed) {
  web_json terms{{"role", role}, {"seconds", valid_for.count()}};
  if (!renewed.empty()) terms["renew"] = renewed;
  const auto body = as_text(terms);
  const auto ticket = actors::parse_ticket_or_renewal(
      ask_coordinator(coordinator, {"POST", "/api/v1/agents/tickets", {}, body})
          .value("ticket", ""));
  if (!ticket) throw std::runtime_error("the coordinator's answer: " + ticket.error());
  return to_text(*ticket);
}

void write_ticket_file(const std::filesystem::path& path, const std::string& ticket,
                       bool replaces) {
  using std::filesystem::perms;
  actors::pending_file file(path);
  auto error = file.write(ticket + '\n', perms::owner_read | perms::owner_write);
  if (error.empty()) error = file.publish(replaces);
  if (!error.empty()) throw std::runtime_error(error);
}

void add_agent_admission_commands(CLI::App& agent) {
  const auto flags = std::make_shared<agent_admission_flags>();
  const auto add = [&](const char* name, const char* description, auto* run) {
    auto* command = agent.add_subcommand(name, description);
    command->add_option("--coordinator", flags->coordinator.url, "URL of the coordinator")
        ->capture_default_str()
        ->type_name("URL");
    add_client_flags(*command, flags->coordinator);
    return command->callback([flags, run] {
      run(*flags);
      if (!std::cout.flush()) throw std::runtime_error("stdout cannot be written");
    });
  };
  auto* invite =
      add("invite", "Create a ticket, which holds an agent's key and role", invite_agent);
  invite->add_option("--role", flags->role, "Role that the ticket grants")
      ->check(one_word_of({"worker", "specialist", "scout"}))
      ->default_str("scout")
      ->type_name("WORD");
  invite
      ->add_option(
          "--renew", flags->id,
          "Renew the agent with this id. It keeps the key in its folder, and by default its role")
      ->check(a_peer_id())
      ->type_name("AGENT");
  add_count(*invite, "--hours", flags->hours, "Validity period of the ticket, in hours", 1, 87'600);
  invite
      ->add_option("--out", flags->out,
                   "Write the ticket to this new file (mode 0600) instead of stdout")
      ->type_name("FILE");
  add("list", "List a coordinator's agents and bans", list_agents)
      ->add_flag("--json", flags->json, "Print JSON, with the coordinator's statistics");
  add("forget", "Remove any agent's memory from the whole swarm", forget_memory)
      ->add_option("MEMORY", flags->id, "The memory's id, as `recall` returns it")
      ->required()
      ->check(a_peer_id())
      ->type_name("");
  auto* ban = add("ban", "Ban an agent and remove all that it wrote, or lift a ban", ban_agent);
  auto* lift =
      ban->add_flag("--lift", flags->lifts, "Let the agent's folder return, with a new ticket");
  ban->add_flag("--adopt", flags->adopts,
                "AGENT is a lost coordinator: keep its bans, which the agents bring")
      ->excludes(lift);
  ban->add_option("AGENT", flags->id, "The agent's id, from `starling agent list`")
      ->required()
      ->check(a_peer_id())
      ->type_name("");
  ban->add_option("--reason", flags->reason, "Reason to record with the ban")
      ->capture_default_str()
      ->type_name("TEXT");
}

}  // namespace starling::deploy
