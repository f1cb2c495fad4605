#include <algorithm>

#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/federation/client/membership_driver.hpp"
#include "deploy/server/federation/hub/hub_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/text/listed.hpp"

namespace starling::deploy::federation {

hub::caller hub::authenticate(const http_request& request, bool sites_too) {
  refresh_roster();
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
  caller who{roster_.name_of(token.at("signer"), "researcher"), token.at("signer")};
  if (who.name.empty() && sites_too) who.name = roster_.name_of(who.peer, "site");
  if (who.name.empty())
    throw http_error(
        403, "not_a_member",
        "the key " + who.peer + " is not in the roster" + (sites_too ? "" : " as a researcher"));
  return who;
}

json hub::submit(const json& body) {
  expect_keys(body, {"plans"});
  if (queue_.runs.size() + body.at("plans").size() > active_runs_max)
    throw http_error(409, "queue_full", "at most 1,000 runs can wait or run");
  std::list<run_record> added;
  std::vector<const run_record*> unsaved;
  names ids;
  for (const auto& document : body.at("plans")) {
    auto plan = run_plan::read(document);
    require(plan.federation == self_.authority, "the plan is for another federation");
    plan.require_members(roster_, plan.sites);
    ids.push_back(plan.id);
    if (std::ranges::count(ids, plan.id) > 1 || !store_.find(plan.id).empty()) continue;
    auto& run = added.emplace_back();
    run.order.id = plan.id;
    run.order.plan = document;
    run.news.push_back("submitted by " + plan.researcher + " to " + messages::listed(plan.sites));
    run.plan = std::move(plan);
    run.changed = true;
    unsaved.push_back(&run);
  }
  store_.save(unsaved);  // a submission that is not acknowledged must not run
  queue_.runs.splice(queue_.runs.end(), added);
  commit();
  return {{"runs", ids}};
}

json hub::act_on_run(const caller& who, const std::string& id, const std::string& action) {
  auto* run = queue_.find(id);
  auto stored = run != nullptr ? std::list<run_record>() : store_.find(id);
  if (run == nullptr) {
    if (id.empty() || stored.size() != 1)
      throw http_error(404, "not_found", "no single run has an id that begins with " + id);
    run = queue_.find(stored.front().order.id);
  }
  const bool is_queued = run != nullptr;
  if (!is_queued) run = &stored.front();
  if (!who.name.empty() && who.peer != run->plan.signer)
    throw http_error(403, "not_yours", "this run belongs to " + run->plan.researcher);
  if (!action.empty()) {
    const bool stops = action == "stop";
    if (stops != run->order.is_active() || run->order.state == "finished")
      throw http_error(409, "wrong_state",
                       "cannot " + action + " a run whose state is " + run->order.state);
    require(stops || queue_.runs.size() < active_runs_max, "at most 1,000 runs can wait or run");
    run->enter(stops ? "stopped" : "waiting",
               (stops ? "by " : "resumed by ") + (who.name.empty() ? "the operator" : who.name));
    if (!is_queued) queue_.runs.splice(queue_.runs.end(), stored);
    queue_.apply(roster_);
    commit();
    if (!problem_.empty()) throw http_error(503, "failed", problem_);
    return act_on_run(who, id, "");
  }
  auto answer = run->summary();
  answer.update({{"plan", run->order.plan}, {"log", run->log}, {"results", json::object()}});
  for (const auto& site : run->in_state({"finished"}))
    answer["results"][site] = run->statuses.at(site).result;
  return answer;
}

http_response hub::content(const http_request& request, const std::string& hash) {
  {
    const std::scoped_lock lock(mutex_);
    authenticate(request, true);
  }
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
        const std::scoped_lock lock(mutex_);
        note_rejection(asked.method + ' ' + asked.path + " from " + asked.session->address, error);
        if (dynamic_cast<const std::invalid_argument*>(&error) == nullptr) throw;
        throw http_error(400, "invalid", error.what());
      }
    };
    all.push_back({method, api_prefix + path, logged, anybody, body_bytes_max});
  };
  const auto locked = [this](const std::function<json(request, text)>& handler) {
    return [this, handler](request asked, text rest) {
      const std::scoped_lock lock(mutex_);
      return json_answer(handler(asked, rest));
    };
  };
  add("POST", "join", 1 << 20,
      locked([this](request asked, text) { return answer_join(self_, parse_object(asked.body)); }));
  add("PUT", "roster", 1 << 20, locked([this](request asked, text) {
        return json{{"version", self_.accept_roster(parse_object(asked.body)).version}};
      }));
  add("GET", "time", 0, [](request, text) {
    return json_answer({{"milliseconds", milliseconds_since_1970()}});
  });
  add("GET", "sites", 0, locked([this](request asked, text) {
        authenticate(asked, true);
        return json{{"sites", sites()}, {"roster", roster_.document}};
      }));
  add("GET", "runs", 0, locked([this](request asked, text) {
        authenticate(asked, false);
        auto list = runs(active_runs_max);
        for (auto& run : list) run.erase("curve");  // a site has released it to one researcher
        return json{{"runs", list}};
      }));
  add("POST", "runs", piece_bytes, locked([this](request asked, text) {
        authenticate(asked, false);
        return submit(parse_object(asked.body));
      }));
  add("GET", "runs/*", 0, locked([this](request asked, text id) {
        return act_on_run(authenticate(asked, false), id, "");
      }));
  add("POST", "runs/*", 1024, locked([this](request asked, text rest) {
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
