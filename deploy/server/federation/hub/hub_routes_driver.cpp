#include <algorithm>

#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/federation/client/membership_driver.hpp"
#include "deploy/server/federation/hub/hub_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy::federation {

namespace {

void require_done(const hub_effects::answer& answer) {
  using outcome = hub_effects::answer::outcome;
  if (answer.what == outcome::wrong_state) throw http_error(409, "wrong_state", answer.text);
  if (answer.what == outcome::queue_full) throw http_error(409, "queue_full", answer.text);
  if (answer.what == outcome::not_stored) throw http_error(503, "failed", answer.text);
  require(answer.what == outcome::done, answer.text);
}

auto in_json(const std::function<json(const http_request&, const std::string&)>& handler) {
  return [handler](const http_request& asked, const std::string& rest) {
    return json_answer(handler(asked, rest));
  };
}

}  // namespace

json hub::roster_fields() {
  const auto members = service_.members();
  return {{"roster", members->document}, {"unmerged", members->unmerged}};
}

hub::caller hub::authenticate(const http_request& request, bool sites_too) {
  const auto members = service_.members();
  if (request.session->credential == transports::http_credential::token) return {};
  const auto field = request.field("authorization");
  json token;
  try {
    token =
        verified_json("hub token 1", parse_object(from_base64(field.substr(field.rfind(' ') + 1))));
  } catch (const job_error&) {
    throw http_error(401, "no_token",
                     "the token is missing or wrong (accepted: the hub's, or one from `starling "
                     "federation token`)");
  }
  if (token.at("hub") != self_.hub ||
      token.at("expires").get<std::int64_t>() < milliseconds_since_1970())
    throw http_error(
        401, "no_token",
        "the token has expired or is for another hub, or this machine's clock is wrong");
  caller who{members->name_of(token.at("signer"), "researcher"), token.at("signer")};
  if (who.name.empty() && sites_too) who.name = members->name_of(who.peer, "site");
  if (who.name.empty())
    throw http_error(
        403, "not_a_member",
        "the key " + who.peer + " is not in the roster" + (sites_too ? "" : " as a researcher"));
  return who;
}

json hub::submit(const json& body) {
  expect_keys(body, {"plans"});
  require(body.contains("plans") && body.at("plans").is_array(),
          "plans must be a list of signed plans");
  names ids;
  for (const auto& document : body.at("plans")) ids.push_back(run_plan::read(document).id);
  require_done(service_.submit(body.at("plans").get<std::vector<json>>()));
  return {{"runs", ids}};
}

json hub::act_on_run(const caller& who, const std::string& id, const std::string& action) {
  const auto run = service_.find(id);
  if (!run) throw http_error(404, "not_found", "no single run has an id that begins with " + id);
  if (!who.name.empty() && who.peer != run->plan.signer)
    throw http_error(403, "not_yours", "this run belongs to " + run->plan.researcher);
  if (!action.empty()) {
    using verb = hub_events::run_commanded::action;
    require_done(service_.command({action == "stop" ? verb::stop : verb::resume, who.name, *run}));
    return act_on_run(who, id, "");
  }
  auto answer = run->summary();
  answer.update({{"plan", run->order.plan}, {"log", run->log}, {"results", json::object()}});
  for (const auto& site : run->in_state({site_state::finished}))
    answer["results"][site] = run->statuses.at(site).result;
  for (const auto& [site, status] : run->statuses) {
    if (!status.reason.empty()) answer["site_reasons"][site] = status.reason;
  }
  return answer;
}

http_response hub::content(const http_request& request, const std::string& hash) {
  authenticate(request, true);
  require(messages::is_lowercase_hex(hash, 64), "content is named by its SHA-256");
  const auto file = self_.folder / "content" / hash;
  if (request.method == "PUT") {
    require(sha256(request.body) == hash, "the content has another hash");
    if (fs::space(self_.folder).available < 64 * piece_bytes)
      throw http_error(503, "disk_full", "the hub's disk has less than 256 MiB free");
    write_file(file, request.body);
  } else if (request.path.find("/content/") != std::string::npos) {
    if (!fs::exists(file)) throw http_error(404, "not_found", "the hub lacks a file of this run");
    return {200, read_file(file), "application/octet-stream"};
  }
  return json_answer({{"stored", fs::exists(file)}});
}

std::vector<http_route> hub::routes() {
  using request = const http_request&;
  using text = const std::string&;
  constexpr auto anybody = http_guard::access::anybody;  // members show their own keys
  auto all = transports::channel_routes(
      [this](auto channel, const auto&) { return sessions_.accept(std::move(channel)); },
      {.path = session_path, .access = anybody});
  std::ranges::move(
      transports::channel_routes(acceptor_.callback(), {.path = link_path, .access = anybody}),
      std::back_inserter(all));
  const auto add = [&](const char* method, text path, std::size_t body_bytes_max,
                       const decltype(http_route::handler)& handler) {
    const auto logged = [this, handler](request asked, text rest) {
      try {
        return handler(asked, rest);
      } catch (const std::exception& error) {
        ++rejected_;
        const auto line = asked.method + ' ' + asked.path + " from " + asked.session->address +
                          " is rejected: " + error.what();
        log_("", 0, "warning: " + messages::printable(line).substr(0, 1000));
        if (dynamic_cast<const std::invalid_argument*>(&error) == nullptr) throw;
        throw http_error(400, "invalid", error.what());
      }
    };
    all.push_back({method, api_prefix + path, logged, anybody, body_bytes_max});
  };

  add("POST", "join", 1 << 20, in_json([this](request asked, text) {
        return answer_join(self_, parse_object(asked.body));
      }));
  add("PUT", "roster", 1 << 20, in_json([this](request asked, text) {
        const auto version = self_.accept_roster(parse_object(asked.body)).version;
        auto answer = roster_fields();
        answer["version"] = version;
        return answer;
      }));
  add("GET", "time", 0, [](request, text) {
    return json_answer({{"milliseconds", milliseconds_since_1970()}});
  });
  add("GET", "sites", 0, in_json([this](request asked, text) {
        authenticate(asked, true);
        auto answer = roster_fields();
        answer["sites"] = service_.view(0).sites;
        return answer;
      }));
  add("GET", "runs", 0, in_json([this](request asked, text) {
        authenticate(asked, false);
        auto list = service_.view(active_runs_max).runs;
        for (auto& run : list) run.erase("curve");  // a site has released it to one researcher
        return json{{"runs", list}};
      }));
  add("POST", "runs", piece_bytes, in_json([this](request asked, text) {
        authenticate(asked, false);
        return submit(parse_object(asked.body));
      }));
  add("GET", "runs/*", 0, in_json([this](request asked, text id) {
        return act_on_run(authenticate(asked, false), id, "");
      }));
  add("POST", "runs/*", 1024, in_json([this](request asked, text rest) {
        const auto slash = rest.rfind('/');
        require(rest.ends_with("/stop") || rest.ends_with("/resume"),
                "accepted: ID/stop, ID/resume");
        return act_on_run(authenticate(asked, false), rest.substr(0, slash),
                          rest.substr(slash + 1));
      }));
  add("GET", "stored/*", 0, std::bind_front(&hub::content, this));
  add("GET", "content/*", 0, std::bind_front(&hub::content, this));
  add("PUT", "content/*", piece_bytes, std::bind_front(&hub::content, this));
  all.back().pool = {"uploads", 1};  // sites send the same model at once, and a file has one writer
  return all;
}

}  // namespace starling::deploy::federation
