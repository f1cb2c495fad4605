#include "deploy/server/federation/site/site_page_driver.hpp"

#include <ranges>

#include "deploy/report/page/markup.hpp"
#include "deploy/server/federation/client/confirmation_driver.hpp"
#include "deploy/server/federation/pages/record_views.hpp"
#include "deploy/server/federation/site/retention_driver.hpp"

namespace starling::deploy::federation {

namespace {

constexpr std::size_t cards_max = 20;
constexpr std::size_t shown_decisions_max = 1000;

json body_of_decision(const http_request& request) {
  return request.body.empty() ? json::object() : parse_object(request.body);
}

steward_act act_of_request(const site_decisions& decisions, const http_request& request) {
  const bool is_shared = request.session->credential == transports::http_credential::token;
  const auto field = request.field("authorization");
  const auto name =
      is_shared ? "somebody" : steward_with(decisions, field.substr(field.rfind(' ') + 1));
  if (name.empty())
    throw http_error(401, "no_token",
                     "the token is missing or wrong (accepted: the site's, or one from `starling "
                     "site steward add`)");
  if (is_shared && request.method == "POST" && !decisions.stewards.empty())
    throw http_error(403, "not_a_steward",
                     "this site has stewards, who decide with their own tokens");
  if (request.method == "POST" && decisions.has_gap)
    throw http_error(403, "not_a_steward", gap_problem);
  return {name, is_shared ? "the site's token" : "their token",
          body_of_decision(request).value("reason", "")};
}

/// A file that is not shown is named, with the reason.
std::string code_html(const fs::path& folder, const std::string& id) {
  std::size_t room = 512 << 10;
  std::string html;
  std::error_code missing;
  for (const auto& file :
       std::set<fs::path>(fs::recursive_directory_iterator(folder, missing), {})) {
    if (!fs::is_regular_file(file)) continue;
    const std::string name = file.lexically_relative(folder);
    const auto size = fs::file_size(file);
    const auto text = size <= room ? read_file(file) : "";
    const bool is_shown = size <= room && text.find('\0') == std::string::npos;
    if (is_shown) room -= size;
    html += details_html(
        (id + '/').append(name),
        name + ", " + std::to_string(size) + (is_shown ? " bytes" : " bytes: NOT SHOWN"),
        lines_html(is_shown ? text : "It is binary, or too large for this page: " + file.string()),
        html.empty() && is_shown);
  }
  return html;
}

std::string reason_html(const std::string& id, const std::string& hint = "Reason, for the record") {
  return R"(<input aria-label="Reason" maxlength="500" placeholder=")" + page_text(hint) +
         R"(" id="why-)" + page_text(id) + "\"/>";
}

std::string request_html(const member& self, const std::string& id, const std::vector<json>& runs,
                         const std::string& earlier_decisions) {
  auto body = lines_html(group_disclosure(runs) + earlier_decisions);
  std::set<std::string> codes;
  for (const auto& run : runs) {
    for (const auto& need : run.at("needs").get<names>()) {
      if (need.starts_with("code-") && codes.insert(need).second)
        body += code_html(self.folder / "runs" / run.value("id", "") / "files", run.at("id"));
    }
  }
  const auto path = "api/v1/site/runs/" + id;
  const auto count = runs.size() > 1 ? " all " + std::to_string(runs.size()) : "";
  body +=
      "<p class=\"remark\">The reason is recorded. That of a denial also goes to the hub and "
      "the researcher.</p>" +
      controls_html(reason_html(id, "Reason") + button_html("Approve" + count, path + "/approve") +
                    button_html("Deny" + count, path + "/deny")) +
      R"(<p class="decision" role="status"></p>)";
  return figure_block((runs.size() > 1 ? "Approve the sweep " : "Approve ") + short_id(id) + '?',
                      runs[0].value("name", ""), "", body, "wide request");
}

/// A request as the page shows it, with what a decision on it must name.
json request_card(const member& self, const std::string& id, const std::vector<json>& runs,
                  const site_decisions& decisions) {
  names ids;
  std::vector<std::uint64_t> overrules;
  std::string earlier;
  for (const auto& run : runs) {
    const auto latest = decisions.latest.find(ids.emplace_back(run.at("id")));
    if (latest == decisions.latest.end()) continue;
    overrules.push_back(latest->second.entry);
    earlier += "\nRun " + short_id(ids.back()) + " was " + decision_text(latest->second) +
               "\nIt needs a new approval. A denial overrules the earlier one.\n";
  }
  return {{"runs", ids},
          {"seen", group_state(runs, decisions)},
          {"overrule", overrules},
          {"html", request_html(self, id, runs, earlier)}};
}

/// The text of the newest decisions, by run.
json decision_texts(const site_decisions& decisions) {
  std::map<std::uint64_t, std::string, std::greater<>> runs;
  for (const auto& [run, one] : decisions.latest) runs[one.entry] = run;
  auto texts = json::object();
  for (const auto& one : runs | std::views::take(shown_decisions_max))
    texts[one.second] = decision_text(decisions.latest.at(one.second));
  return texts;
}

std::string latest_html(const char* title, std::vector<json> entries, const names& types) {
  std::erase_if(entries, [&](const json& one) {
    return std::ranges::count(types, one.value("type", "")) == 0;
  });
  entries.resize(std::min<std::size_t>(entries.size(), 20));
  return table_html(title, record_table(entries));
}

/// It opens first, so that no single click withdraws anything.
std::string withdrawal_html(const std::string& title, const char* action, const std::string& path) {
  return details_html("open-" + path, title,
                      controls_html(reason_html(path) + button_html(action, path)), false);
}

std::string site_runs_html(const json& runs) {
  return table_html("Runs", runs_table(runs), [&](std::size_t row) {
    const std::string id = runs[row].at("id");
    return runs[row].value("deleted", false)
               ? page_text(short_id(id))
               : withdrawal_html(short_id(id), "Delete its files",
                                 "api/v1/site/runs/" + id + "/delete");
  });
}

std::string approvals_html(const site_decisions& decisions) {
  const auto all = code_approvals(decisions);
  return table_html("Approved code", approvals_table(decisions), [&](std::size_t row) {
    return withdrawal_html(short_id(all[row].hash), "Revoke",
                           "api/v1/site/code/" + all[row].need + "/revoke");
  });
}

json steward_page(const member& self, const json& view, const site_decisions& decisions,
                  const steward_act& who) {
  page_parts parts;
  if (!view.value("problem", "").empty())
    parts.emplace_back("problem", "<p class=\"detail\">" + page_text(view.at("problem")) + "</p>");
  const auto groups = pending_groups(self, decisions);
  auto cards = json::array();
  for (const auto& [id, runs] : groups | std::views::take(cards_max))
    cards.push_back(request_card(self, id, runs, decisions));
  parts.emplace_back("requests", "");  // the page puts the cards here
  if (groups.size() > cards_max)
    parts.emplace_back("more", "<p class=\"remark\">Further requests that wait: " +
                                   std::to_string(groups.size() - cards_max) + "</p>");
  const auto entries = latest_entries(self);
  parts.insert(
      parts.end(),
      {{"runs", site_runs_html(view.at("runs"))},
       {"left",
        latest_html("What has left", entries, {"release", "exchange", "progress", "catalogue"})},
       {"decisions", latest_html("Decisions", entries,
                                 {"approval", "denial", "revocation", "deletion", "steward", "gap",
                                  "reconciliation"}) +
                         "<p class=\"remark\">The latest entries. For the whole record: "
                         "<code>starling site log DIR</code></p>"},
       {"code", approvals_html(decisions)},
       {"data", table_html("Data sets", sites_table(json::array({view})))},
       {"policy", figure_block("Policy", (self.folder / "site.yaml").string(), "",
                               lines_html(read_file(self.folder / "site.yaml")), "wide")}});
  return {{"title", "<h1>Site " + page_text(self.name) + "</h1><p class=\"facts\">Signed in as " +
                        page_text(who.by + ", by " + who.via) + "</p>"},
          {"parts", parts},
          {"requests", cards},
          {"decisions", decision_texts(decisions)}};
}

json answer_when_confirmed(const member& self, const std::string& done) try {
  const auto doubt = unless_confirmed(self);
  return {{"message", done + (doubt.empty() ? "" : ". " + doubt)}, {"confirmed", doubt.empty()}};
} catch (const unconfirmed_decision& error) {
  return {{"message", done + ", but " + error.what()}, {"confirmed", false}};
}

run_verdict verdict_in(const json& body, const std::string& id, bool approves) {
  run_verdict verdict{.runs = {id}, .approves = approves};
  if (body.contains("seen")) {
    require(body.at("seen").is_string(), "seen: accepted: the text that the page has for the run");
    verdict.seen = body.at("seen").get<std::string>();
  }
  const auto entries = body.value("overrule", json::array());
  const auto is_index = [](const json& one) { return one.is_number_integer() && one >= 0; };
  require(entries.is_array() && std::ranges::all_of(entries, is_index),
          "overrule: accepted: a list of the indexes of entries in the record");
  entries.get_to(verdict.overrules);
  return verdict;
}

json decide_on_run(const member& self, const steward_act& act, const std::string& rest,
                   const json& body) try {
  const auto id = rest.substr(0, rest.rfind('/'));
  if (rest.ends_with("/delete")) {
    delete_runs(self, {id}, "", act);
    return answer_when_confirmed(self, "deleted");
  }
  const bool approves = rest.ends_with("/approve");
  require(approves || rest.ends_with("/deny"), "accepted: ID/approve, ID/deny, ID/delete");
  const auto repeated = decide(self, verdict_in(body, id, approves), act);
  if (!repeated.empty()) return answer_when_confirmed(self, repeated.front());
  return answer_when_confirmed(self, approves ? "approved" : "denied");
} catch (const decision_conflict& conflict) {
  const auto remedy = conflict.entries.empty() ? std::string()
                                               : "; to overrule that, send \"overrule\": " +
                                                     json(conflict.entries).dump();
  throw http_error(409, "conflict", "nothing is decided: " + (conflict.what() + remedy));
}

json decide_on_code(const member& self, const steward_act& act, const std::string& rest,
                    const json&) {
  require(rest.ends_with("/revoke"), "accepted: CODE/revoke");
  const auto name = rest.substr(0, rest.rfind('/'));
  const auto all = code_approvals(decisions_of(self));
  const auto one = std::ranges::find(all, name, &code_approval::need);
  require(revoke_code(self, one != all.end() ? *one : code_approval{name, "", "", ""}, act) > 0,
          "no approval matches");
  return answer_when_confirmed(self, "revoked");
}

}  // namespace

std::vector<http_route> steward_routes(const member& self, site& served) {
  const auto route = [&served](const char* method, const char* path, auto handler) {
    const auto checked = [&served, handler](const http_request& request, const std::string& rest) {
      try {
        const auto act = act_of_request(served.decisions(), request);
        return json_answer(handler(act, rest, body_of_decision(request)));
      } catch (const std::invalid_argument& error) {
        throw http_error(400, "invalid", error.what());
      }
    };
    return http_route{method, path, checked, http_guard::access::anybody};
  };
  return {route("POST", "/api/v1/site/runs/*", std::bind_front(decide_on_run, std::cref(self))),
          route("POST", "/api/v1/site/code/*", std::bind_front(decide_on_code, std::cref(self))),
          route("GET", "/api/v1/site", [&served](const auto&...) { return served.view(); }),
          route("GET", "/api/v1/site/page", [&](const steward_act& who, const auto&...) {
            return steward_page(self, served.view(), served.decisions(), who);
          })};
}

}  // namespace starling::deploy::federation
