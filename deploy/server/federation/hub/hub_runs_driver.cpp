// What researchers ask a hub about their runs, by REST and on its page.
#include "deploy/server/federation/client/fetched_run_driver.hpp"
#include "deploy/server/federation/hub/hub_driver.hpp"
#include "deploy/server/federation/pages/hub_page.hpp"

namespace starling::deploy::federation {

namespace {

void require_done(const hub_effects::answer& answer) {
  using outcome = hub_effects::answer::outcome;
  if (answer.what == outcome::wrong_state) throw http_error(409, "wrong_state", answer.text);
  if (answer.what == outcome::queue_full) throw http_error(409, "queue_full", answer.text);
  if (answer.what == outcome::not_stored) throw http_error(503, "failed", answer.text);
  require(answer.what == outcome::done, answer.text);
}

std::pair<std::string, std::string> id_and_rest(const std::string& path) {
  const auto slash = path.find('/');
  return {path.substr(0, slash), slash == std::string::npos ? "" : path.substr(slash + 1)};
}

json deletion_state(const deleted_run& run) {
  return {{"id", run.id},
          {"state", "deleted"},
          {"at_sites", !run.request.is_null()},
          {"receipts", run.receipts}};
}

}  // namespace

json hub::submit(const json& body) {
  expect_keys(body, {"plans", "tags"});
  require(body.contains("plans") && body.at("plans").is_array(),
          "plans must be a list of signed plans");
  names ids;
  for (const auto& document : body.at("plans")) ids.push_back(run_plan::read(document).id);
  require_done(
      service_.submit({body.at("plans").get<std::vector<json>>(), body.value("tags", names())}));
  return {{"runs", ids}};
}

run_record hub::own_run(const caller& who, const std::string& id) {
  auto run = service_.find(id);
  if (!run && id.size() >= 6 && service_.deletion_of(id))
    throw http_error(410, "deleted",
                     "run " + short_id(id) +
                         " has been deleted at the hub; `starling federation delete` shows which "
                         "sites have deleted "
                         "it, and asks the others");
  if (!run) throw http_error(404, "not_found", "no single run has an id that begins with " + id);
  const auto& plan = run->plan;
  if (!who.name.empty() && !service_.members()->shares_run(who.name, plan.project, plan.researcher))
    throw http_error(
        403, "not_yours",
        "this run belongs to " +
            (plan.project.empty() ? plan.researcher : "a project of which you are not a member"));
  return *std::move(run);
}

deleted_run hub::own_deletion(const caller& who, const std::string& id) {
  const auto run = id.size() >= 6 ? service_.deletion_of(id) : std::nullopt;
  if (!run) throw http_error(404, "not_found", "no deleted run has an id that begins with " + id);
  const auto members = service_.members();
  const bool has_asked =
      !run->request.is_null() && deletion_request::read(run->request).author(*members) == who.name;
  if (!who.name.empty() && !has_asked &&
      !members->shares_run(who.name, run->project, run->researcher))
    throw http_error(
        410, "deleted",
        "run " + short_id(id) + " has been deleted at the hub, which does not know it as yours");
  return *run;
}

json hub::state_of(const caller& who, const std::string& id) {
  const auto run = own_run(who, id);
  auto answer = run.summary();
  answer.update({{"plan", run.order.plan}, {"log", run.log}, {"results", json::object()}});
  for (const auto& site : run.in_state({site_state::finished}))
    answer["results"][site] = run.statuses.at(site).result;
  for (const auto& [site, status] : run.statuses) {
    if (!status.reason.empty()) answer["site_reasons"][site] = status.reason;
  }
  return answer;
}

known_run hub::inspect(const caller& who, const std::string& id) {
  const auto state = state_of(who, id);
  known_run run{state, run_plan::read(state.at("plan")), {}};
  if (state.at("state") == "finished")
    run.results = check_results(run.plan, state.at("results"), cosigners_of);
  run.read_estimates(
      [this](const std::string& hash) { return read_file(self_.folder / "content" / hash); });
  return run;
}

std::vector<known_run> hub::inspect_all(const caller& who, const url_query& query,
                                        const char* name) {
  require(!query.empty() && query.size() <= 50 && query.count(name) == query.size(),
          std::string("name 1 to 50 runs, each as ") + name + "=ID");
  std::vector<known_run> runs;
  for (const auto& entry : query) runs.push_back(inspect(who, entry.second));
  return runs;
}

http_response hub::read_run(const caller& who, const std::string& rest) {
  const auto [id, file] = id_and_rest(rest);
  if (file.empty()) return json_answer(state_of(who, id));
  if (file == "deletion") return json_answer(deletion_state(own_deletion(who, id)));
  const auto files = inspect(who, id).directory_files();
  require(files.contains(file), "accepted: ID, ID/run.json, ID/rounds.csv, ID/deletion");
  return {200, files.at(file), file.ends_with(".csv") ? "text/csv" : "application/json"};
}

json hub::act_on_run(const caller& who, const std::string& rest, const std::string& body) {
  using verb = hub_events::run_commanded::action;
  const std::map<std::string, verb> verbs{
      {"stop", verb::stop}, {"resume", verb::resume}, {"tags", verb::tag}, {"delete", verb::erase}};
  const auto [id, action] = id_and_rest(rest);
  require(verbs.contains(action), "accepted: ID/stop, ID/resume, ID/tags, ID/delete");
  const auto request = verbs.at(action) == verb::erase && !body.empty() && body != "{}"
                           ? parse_object(body)
                           : json();
  if (!request.is_null() && !service_.find(id) && service_.deletion_of(id)) {
    if (const auto known = own_deletion(who, id);
        known.request.is_null() || known.researcher.empty())
      require_done(service_.command(hub_events::deletion_repeated{known, request}));
    return deletion_state(own_deletion(who, id));
  }
  hub_events::run_commanded command{verbs.at(action), who.name, own_run(who, id)};
  if (command.what == verb::tag) {
    const auto change = parse_object(body);
    expect_keys(change, {"add", "remove"});
    command.added = change.value("add", names());
    command.removed = change.value("remove", names());
  }
  command.deletion = request;
  require_done(service_.command(command));
  if (command.what != verb::erase) return state_of(who, id);
  const auto deleted = service_.deletion_of(command.stored.order.id);
  if (!deleted) throw http_error(503, "failed", "the hub cannot write its database");
  return deletion_state(*deleted);
}

json hub::sites_for(const caller& who) {
  const auto members = service_.members();
  auto sites = service_.view().sites;
  for (auto& site : sites) {
    if (site.at("name") != who.name) site.erase("record_head");
    std::erase_if(site.at("projects").get_ref<json::object_t&>(), [&](const auto& one) {
      return !who.name.empty() && !members->shares_run(who.name, one.first, "");
    });
  }
  return sites;
}

json hub::page_for(const caller& who, const url_query& view) {
  const auto page = [&](const std::string& title, const page_parts& parts) {
    return json{{"title", "<h1>" + page_text(title) + "</h1><p class=\"facts\">Signed in as " +
                              page_text(who.name.empty() ? "the operator" : who.name) + "</p>"},
                {"parts", parts}};
  };
  if (view.contains("compare"))
    return page("Comparison", comparison_page(inspect_all(who, view, "compare")));
  if (view.contains("run")) {
    const auto run = inspect(who, view.find("run")->second);
    return page(run.plan.label, run_page(run));
  }
  auto query = run_query::read(view);
  query.viewer = who.name;
  query.only_own = true;
  query.limit = 20;
  hub_overview shown{
      view,          service_.list(query), {}, {}, projects_of(*service_.members(), who.name),
      sites_for(who)};
  std::size_t ended = 0;
  for (const auto& run : shown.runs) {
    if (run.at("ended") != 0 && ++ended == query.limit) shown.older = short_id(run.at("id"));
    const auto found = run.at("round") != 0 && shown.curves.size() < 4 ? service_.find(run.at("id"))
                                                                       : std::nullopt;
    if (found)
      shown.curves.emplace_back(short_id(found->order.id) + ' ' + found->plan.label,
                                found->summary().at("curve").get<curve_points>());
  }
  return page("Federation", overview_page(shown));
}

std::vector<http_route> hub::researcher_routes() {
  using request = const http_request&;
  using text = const std::string&;
  const auto reads = [this](const char* path, auto answer) {
    return route("GET", path, 0, [this, answer](request asked, text) {
      return json_answer(answer(authenticate(asked, false), parse_url_query(asked.query)));
    });
  };
  const auto list = [this](const caller& who, const url_query& filters) {
    auto query = run_query::read(filters);
    query.viewer = who.name;
    return json{{"runs", service_.list(query)}};
  };
  const auto compare = [this](const caller& who, const url_query& query) {
    const auto runs = inspect_all(who, query, "run");
    json answer{{"differences", differences_of(runs)}};
    for (const auto& run : runs) answer["runs"].push_back(run.details());
    return answer;
  };
  return {reads("runs", list),
          reads("compare", compare),
          reads("page", std::bind_front(&hub::page_for, this)),
          reads("projects",
                [this](const caller& who, const url_query&) {
                  return json{{"projects", projects_of(*service_.members(), who.name)}};
                }),
          route("POST", "runs", piece_bytes,
                [this](request asked, text) {
                  authenticate(asked, false);
                  return json_answer(submit(parse_object(asked.body)));
                }),
          route("GET", "runs/*", 0,
                [this](request asked, text rest) {
                  return read_run(authenticate(asked, false), rest);
                }),
          route("POST", "runs/*", 16 << 10, [this](request asked, text rest) {
            return json_answer(act_on_run(authenticate(asked, false), rest, asked.body));
          })};
}

}  // namespace starling::deploy::federation
