#include "deploy/server/federation/site/site_page_driver.hpp"

#include "deploy/report/page/markup.hpp"
#include "deploy/server/federation/client/confirmation_driver.hpp"
#include "deploy/server/federation/pages/record_views.hpp"
#include "deploy/server/federation/site/retention_driver.hpp"

namespace starling::deploy::federation {

namespace {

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
          request.body.empty() ? "" : parse_object(request.body).value("reason", "")};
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

std::string reason_html(const std::string& id) {
  return R"(<input aria-label="Reason" placeholder="Reason, for the record" )"
         R"(maxlength="500" id="why-)" +
         page_text(id) + "\"/>";
}

std::string request_html(const member& self, const std::string& id, const std::vector<json>& runs) {
  auto body = lines_html(group_disclosure(runs));
  std::set<std::string> codes;
  for (const auto& run : runs) {
    for (const auto& need : run.at("needs").get<names>()) {
      if (need.starts_with("code-") && codes.insert(need).second)
        body += code_html(self.folder / "runs" / run.value("id", "") / "files", run.at("id"));
    }
  }
  const auto path = "api/v1/site/runs/" + id;
  const auto count = runs.size() > 1 ? " all " + std::to_string(runs.size()) : "";
  body += controls_html(reason_html(id) + button_html("Approve" + count, path + "/approve") +
                        button_html("Deny" + count, path + "/deny"));
  return figure_block((runs.size() > 1 ? "Approve the sweep " : "Approve ") + short_id(id) + '?',
                      runs[0].value("name", ""), "", body, "wide");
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
  for (const auto& [id, runs] : pending_groups(self, decisions)) {
    if (parts.size() < 20) parts.emplace_back(id, request_html(self, id, runs));
  }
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
          {"parts", parts}};
}

json answer_when_confirmed(const member& self, const std::string& done) {
  const auto doubt = unless_confirmed(self);
  return {{"message", done + (doubt.empty() ? "" : ". " + doubt)}, {"confirmed", doubt.empty()}};
}

json decide_on_run(const member& self, const steward_act& act, const std::string& rest) {
  const auto id = rest.substr(0, rest.rfind('/'));
  if (rest.ends_with("/delete")) {
    delete_runs(self, {id}, "", act);
    return answer_when_confirmed(self, "deleted");
  }
  const bool approves = rest.ends_with("/approve");
  require(approves || rest.ends_with("/deny"), "accepted: ID/approve, ID/deny, ID/delete");
  decide(self, id, approves, act);
  return answer_when_confirmed(self, approves ? "approved" : "denied");
}

json decide_on_code(const member& self, const steward_act& act, const std::string& rest) {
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
        return json_answer(handler(act_of_request(served.decisions(), request), rest));
      } catch (const std::invalid_argument& error) {
        throw http_error(400, "invalid", error.what());
      }
    };
    return http_route{method, path, checked, http_guard::access::anybody};
  };
  return {route("POST", "/api/v1/site/runs/*", std::bind_front(decide_on_run, std::cref(self))),
          route("POST", "/api/v1/site/code/*", std::bind_front(decide_on_code, std::cref(self))),
          route("GET", "/api/v1/site", [&served](const auto&...) { return served.view(); }),
          route("GET", "/api/v1/site/page", [&](const steward_act& who, const auto&) {
            return steward_page(self, served.view(), served.decisions(), who);
          })};
}

}  // namespace starling::deploy::federation
