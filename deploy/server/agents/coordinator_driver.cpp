#include "deploy/server/agents/coordinator_driver.hpp"

#include "actors/knowledge/agent/agent_report.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "deploy/server/agents/browser_routes_driver.hpp"
#include "transports/http/channel/routes_driver.hpp"

namespace starling::deploy {

namespace {

web_json agents_overview(const knowledge::agent& local) {
  return {{"stats", web_json::parse(knowledge::stats_as_json(local.stats()))},
          {"agents", web_json::parse(knowledge::agents_as_json(local.agents()))},
          {"bans", web_json::parse(knowledge::bans_as_json(local.bans()))}};
}

template <class Id>
Id id_in_request(const std::string& digits) {
  if (const auto id = messages::octets_from_hex<Id>(digits)) return *id;
  throw http_error(400, "invalid", "an id is 64 hexadecimal digits");
}

http_response delete_memory(knowledge::agent& local, const web_json& /*body*/,
                            const std::string& id) {
  local.forget({id_in_request<knowledge::memory_id>(id)});
  return json_answer({{"id", id}});
}

http_response delete_agent_ban(knowledge::agent& local, const web_json& /*body*/,
                               const std::string& id) {
  local.lift_ban(id_in_request<knowledge::author_id>(id));
  return json_answer({{"id", id}});
}

http_response put_former_coordinator(knowledge::agent& local, const web_json& /*body*/,
                                     const std::string& id) {
  local.adopt_bans(id_in_request<knowledge::author_id>(id));
  return json_answer({{"id", id}});
}

http_response post_agent_ticket(knowledge::agent& local, const web_json& body,
                                const std::string& /*rest*/) {
  expect_keys(body, {"role", "seconds", "renew"});
  const auto seconds = body.value("seconds", web_json(86'400));
  if (!seconds.is_number_integer()) throw http_error(400, "invalid", "seconds: not an integer");
  const std::chrono::seconds valid_for(seconds.get<std::int64_t>());
  const auto ticket =
      body.contains("renew")
          ? local.renew(id_in_request<knowledge::author_id>(body.value("renew", "")),
                        body.value("role", ""), valid_for)
          : local.invite(body.value("role", "scout"), valid_for);
  const auto guest = actors::parse_ticket_or_renewal(ticket).value().invitation.guest;
  return json_answer({{"ticket", ticket}, {"id", messages::to_hex(guest.bytes())}}, 201);
}

http_response put_agent_ban(knowledge::agent& local, const web_json& body, const std::string& id) {
  expect_keys(body, {"reason"});
  const auto author = messages::octets_from_hex<knowledge::author_id>(id);
  if (!author) throw http_error(400, "invalid", "an agent's id is 64 hexadecimal digits");
  const std::string reason = body.value("reason", "by hand");
  local.ban(*author, reason);
  return json_answer({{"id", id}, {"reason", reason}});
}

http_response get_agents(knowledge::agent& local, const web_json& /*body*/,
                         const std::string& /*rest*/) {
  return json_answer(agents_overview(local));
}

std::vector<http_route> coordinator_routes(knowledge::agent& local) {
  auto all = transports::channel_routes(
      [&local](std::unique_ptr<transports::channel> channel, const auto& /*origin*/) {
        return local.accept(std::move(channel));
      },
      {.path = knowledge::agent_channel_path, .access = http_guard::access::anybody});
  const auto add = [&](const char* method, const char* path, auto* handler) {
    const auto respond = [&local, handler](const http_request& request, const std::string& rest) {
      try {
        return handler(local, parse_object(request.body.empty() ? "{}" : request.body), rest);
      } catch (const knowledge::agent_error& error) {
        if (error.kind == knowledge::fault::storage) throw;
        throw http_error(400, "invalid", error.what());
      }
    };
    all.push_back({method, path, respond});
  };
  add("GET", "/api/v1/agents", get_agents);
  add("POST", "/api/v1/agents/tickets", post_agent_ticket);
  add("DELETE", "/api/v1/agents/memories/*", delete_memory);
  add("PUT", "/api/v1/agents/bans/*", put_agent_ban);
  add("DELETE", "/api/v1/agents/bans/*", delete_agent_ban);
  add("PUT", "/api/v1/agents/former-coordinators/*", put_former_coordinator);
  std::ranges::move(browser_agent_routes(), std::back_inserter(all));
  return all;
}

web_options with_state_folder(web_options page, const std::filesystem::path& folder) {
  page.state_folder = folder;
  return page;
}

knowledge::agent open_coordinator(const job_api& jobs, knowledge::agent_options options) {
  if (jobs.service() == nullptr)
    throw std::runtime_error("another server uses " + options.folder.string());
  options.identity = jobs.identity();
  return knowledge::agent::coordinator(options);
}

}  // namespace

coordinator_server::coordinator_server(const web_options& page,
                                       const knowledge::agent_options& options)
    : site_(with_state_folder(page, options.folder)),
      jobs_(options.folder,
            [folder = options.folder, log = options.log](messages::identity_seeds seeds) {
              return std::make_unique<actors::job_service>(actors::job_service_options{
                  .directory = folder, .seeds = std::move(seeds), .log = log});
            }),
      agent_(open_coordinator(jobs_, options)) {
  update();
  auto routes = jobs_.routes();
  std::ranges::move(coordinator_routes(agent_), std::back_inserter(routes));
  const auto overview = [this, name = options.name] {
    auto all = jobs_.overview();
    all["knowledge"] = agents_overview(agent_);
    all["knowledge"]["name"] = name;
    return all;
  };
  site_.open({std::move(routes), overview,
              [this] { return jobs_.metrics() + knowledge::knowledge_metrics(agent_.stats()); },
              [this] { jobs_.check_ready(); }});
}

coordinator_server::~coordinator_server() {
  jobs_.stop();
  site_.close();
}

void coordinator_server::update() {
  jobs_.update();
  for (const auto& ban : agent_.bans()) {
    if (banned_from_jobs_.insert(ban.author).second)
      jobs_.service()->ban(messages::to_hex(ban.author.bytes()), "banned as an agent");
  }
}

}  // namespace starling::deploy
