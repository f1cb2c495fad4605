#include "deploy/server/federation/pages/record_views.hpp"

#include <set>

#include "deploy/report/page/axis.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "messages/text/listed.hpp"

namespace starling::deploy::federation {

namespace {

std::string needs_text(const json& entry) {
  names all;
  for (const auto& need : entry.value("needs", names())) {
    if (need.starts_with("run-")) all.emplace_back("the run");
    if (need.starts_with("code-"))
      all.push_back("code " + need.substr(5, 12) + " on " + need.substr(need.rfind('.') + 1));
    if (need.starts_with("member-"))
      all.push_back("the member " + need.substr(7, std::min(need.find('@'), need.size()) - 72));
  }
  return messages::listed(all);
}

std::string release_text(const json& entry) {
  const auto result = entry.at("result").get<site_result>();
  const auto sizes = entry.value("bytes", json::object());
  names all{"its signed result"};
  for (const auto& file : result.files)
    all.push_back(file.first + (sizes.contains(file.first)
                                    ? " (" + sizes.at(file.first).dump() + " bytes)"
                                    : ""));
  for (const auto& [name, value] : result.figures)
    all.push_back(name + ' ' + fixed(value, name == "rounds" || name == "examples" ? 0 : 4));
  for (const auto& sum : result.sums) all.push_back("the array " + sum.first);
  if (!result.curve.empty())
    all.push_back("a curve of " + std::to_string(result.curve.size()) + " rounds");
  if (!result.scores.empty())
    all.push_back(std::string(result.scores.masked.empty() ? "" : "masked ") +
                  (result.scores.noise > 0 ? "noisy counts" : "counts") +
                  " of the model's answers");
  for (const auto& note : result.notes) all.push_back("the warning that " + note);
  return "to the hub: " + messages::listed(all);
}

std::string exchange_text(const json& entry) {
  names sums;
  for (const auto& one : entry.at("sums").items())
    sums.push_back(one.key() + (one.value() > 1 ? " × " + one.value().dump() : ""));
  std::string sent;
  for (const auto& one : entry.value("sent", names())) sent += (sent.empty() ? "" : "; ") + one;
  return "among " + messages::listed(entry.at("sites").get<names>()) + ": " +
         (!sums.empty()            ? "the sums " + messages::listed(sums)
          : entry.at("rounds") > 0 ? "updates, with " + entry.at("rounds").dump() + " rounds closed"
                                   : "the run's messages, without a closed round") +
         (sent.empty() ? "" : ". Its host sends " + sent);
}

std::string catalogue_text(const json& entry) {
  names all;
  for (const auto& one : entry.at("content").items())
    all.push_back(std::to_string(one.value().at("variables").size()) + " variables of " +
                  one.key());
  return all.empty() ? "the catalogue is withdrawn"
                     : "to the hub: the names of " + messages::listed(all);
}

/// By dotted key, the value before and the value now.
using policy_values = std::map<std::string, std::array<std::string, 2>>;

void add_policy_values(const json& value, const std::string& key, std::size_t side,
                       policy_values& into) {
  if (!value.is_object() || value.empty()) {
    std::erase(into[key].at(side) = actors::as_text(value), '"');
    return;
  }
  for (const auto& one : value.items())
    add_policy_values(one.value(), key + (key.empty() ? "" : ".") + one.key(), side, into);
}

std::string policy_text(const std::string& before, const std::string& now) {
  if (before.empty())
    return "site.yaml is in force, with the SHA-256 " + short_id(actors::sha256(now));
  policy_values values;
  for (const std::size_t side : {0U, 1U}) {
    if (const auto parsed = parse_document(side == 0 ? before : now, "site.yaml"))
      add_policy_values(json_of(*parsed), "", side, values);
  }
  std::string changes;
  for (const auto& [key, both] : values) {
    if (both[0] == both[1]) continue;
    changes += "; " + key + (both[1].empty() ? " is removed" : ": " + both[1]) +
               (both[0].empty() ? "" : " (was " + both[0] + ')');
  }
  return "site.yaml has changed" + (changes.empty() ? ", with the same values" : changes);
}

std::string project_text(const json& terms) {
  const auto until = terms.value("until", "");
  return "the authority has signed the members [" +
         messages::listed(terms.at("members").get<names>()) + ']' +
         (until.empty() ? "" : ", until " + until) + ", for: " + terms.value("purpose", "");
}

std::string entry_text(const json& entry) {
  const auto field = [&](const char* name, const char* start = "") {
    const auto text = entry.value(name, "");
    return text.empty() ? text : start + text;
  };
  const auto type = field("type");
  const auto who = field("by") + field("via", ", by ") + (field("via").empty() ? "" : ",");
  const auto reason = field("reason", ": ");
  if (type == "request")
    return who + " asks for \"" + field("name") + "\" (" + field("kind") + ") on " +
           field("dataset") + field("where", " where ") + field("purpose", ", for: ");
  if (type == "approval") return who + " approves " + needs_text(entry) + reason;
  if (type == "denial") return who + " denies it" + reason;
  if (type == "revocation") return who + " revokes " + needs_text(entry) + reason;
  if (type == "deletion") return who + " deletes its files" + reason;
  if (type == "state" && entry.contains("needs"))
    return "ready: the policy allows it" +
           (entry.at("needs").empty() ? "" : ", with approval of " + needs_text(entry));
  if (type == "state") return field("state") + reason;
  if (type == "access")
    return "it reads " + field("dataset") + " for " + who +
           (entry.at("isolated") == true ? ", in isolation" : "") +
           (entry.at("epsilon") > 0 ? ", with epsilon " + fixed(entry.at("epsilon"), 2) : "");
  if (type == "progress")
    return "to the hub: figures of rounds: " + std::to_string(entry.at("curve").size()) +
           ", warnings: " + std::to_string(entry.at("notes").size());
  if (type == "project") return project_text(entry.at("content"));
  if (type == "exchange") return exchange_text(entry);
  if (type == "release") return release_text(entry);
  if (type == "catalogue") return catalogue_text(entry);
  if (type == "steward") return field("name") + ' ' + field("change") + ", by " + who;
  if (type == "migration") return "the decisions of an earlier release are taken into the record";
  if (type == "gap")
    return "the site had signed " +
           (entry.contains("entries") ? "a record of " + entry.at("entries").dump() + " entries"
                                      : "spent privacy") +
           " that this folder lacks; approvals of runs and code, and the stewards' tokens, "
           "end";
  if (type == "reconciliation")
    return who + " reconciles the site with what it had signed" + reason +
           (entry.at("ledgers").empty()
                ? ""
                : "; " + messages::listed(entry.at("ledgers").get<names>()));
  if (type == "unsigned") return "lines without a signature were moved to " + field("file");
  return field("site", "the record of ");
}

}  // namespace

table_rows record_table(const std::vector<json>& entries) {
  table_rows rows{{"entry", "time (UTC)", "type", "run", "project", "what"}};
  std::string policy;
  for (const auto& entry : entries) {
    auto text = entry_text(entry);
    if (entry.at("type") == "policy")
      text = policy_text(std::exchange(policy, entry.value("content", "")), entry.at("content"));
    if (entry.contains("imported"))
      text += " (from files of " + minute_text(entry.at("imported")) + ')';
    rows.push_back({entry.at("index").dump(),
                    minute_text(entry.at("time_us").get<wall_time>() / 1000),
                    entry.value("type", ""), short_id(entry.value("run", "")),
                    entry.value("project", ""), text});
  }
  return rows;
}

std::string record_html(const std::string& site, const std::string& finding,
                        const std::vector<json>& entries) {
  auto body = figure_block("Verification", finding, "", "", "wide") +
              table_html("Entries", record_table(entries));
  std::set<std::string> shown;
  for (const auto& entry : entries) {
    const bool is_policy = entry.at("type") == "policy";
    const auto text = entry.value(is_policy ? "content" : "disclosure", "");
    if (text.empty() || !shown.insert(entry.value("run", "") + text).second) continue;
    body += figure_block(
        "Entry " + entry.at("index").dump() +
            (is_policy ? ": site.yaml" : ": the terms of run " + short_id(entry.at("run"))),
        "", "", lines_html(text), "wide");
  }
  return document_html("record", "Site " + site, body);
}

}  // namespace starling::deploy::federation
