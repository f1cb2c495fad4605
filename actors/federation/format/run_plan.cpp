#include "actors/federation/format/run_plan.hpp"

#include <algorithm>

#include "messages/text/hexadecimal.hpp"
#include "messages/text/printable.hpp"

namespace starling::actors::federation {

namespace {

/// `entry`: the file with which its code begins.
bool has_files_of_its_kind(const run_plan& plan, const std::string& entry) {
  const auto has_only = [&](const char* file) {
    return plan.files.size() == 1 && plan.files.contains(file);
  };
  switch (plan.kind) {
    case run_kind::training:
      return plan.files.empty() || has_only(start_model_file);
    case run_kind::statistics:
      return has_only("program.onnx");
    case run_kind::evaluation:
      return has_only("model.safetensors");
    case run_kind::check:
      return plan.files.empty();
    case run_kind::client:
      return plan.files.contains(entry) || plan.files.contains("pyproject.toml");
    case run_kind::flower:
      break;
  }
  return plan.files.contains("pyproject.toml");
}

}  // namespace

void require_files(const file_list& files) {
  std::size_t pieces = 0;
  for (const auto& [path, hashes] : files) {
    const auto enclosed = '/' + path + '/';
    require(path.size() <= 200 && messages::printable(path) == path &&
                enclosed.find("//") == std::string::npos &&
                enclosed.find("/.") == std::string::npos,
            "'" + messages::printable(path.substr(0, 200)) +
                "' cannot be sent (accepted: a relative path of up to 200 bytes, no part of which "
                "begins with a dot)");
    for (const auto& hash : hashes)
      require(messages::is_lowercase_hex(hash, 64), path + " has an invalid hash");
    pieces += std::max<std::size_t>(1, hashes.size());
  }
  require(pieces <= 1024, "too many files, or too large (accepted: 1,024 pieces of up to 4 MiB)");
}

void to_json(json& text, const run_plan& plan) {
  text = static_cast<const plan_fields&>(plan);
  if (!plan.project.empty()) text["project"] = plan.project;
  if (!plan.started_from.empty()) text["started_from"] = plan.started_from;
}

void from_json(const json& text, run_plan& plan) {
  text.get_to(static_cast<plan_fields&>(plan));
  plan.project = text.value("project", "");
  plan.started_from = text.value("started_from", "");
}

run_plan run_plan::read(const json& document) {
  require(as_text(document).size() <= plan_bytes_max, "a plan has at most 128 KiB");
  const auto statement = verified_json("plan 1", document);
  auto plan = statement.get<run_plan>();
  const json known = plan;
  for (const auto& field : statement.items()) {
    require(known.contains(field.key()) || field.key() == "type" || field.key() == "signer",
            "the plan has a field that this release does not know: " +
                messages::printable(field.key().substr(0, 64)));
  }
  plan.signer = statement.at("signer");
  plan.id = sha256(plan.signer + document.at("statement").get<std::string>()).substr(0, 40);
  require_name(plan.researcher);
  require_name(plan.dataset);
  if (!plan.project.empty()) require_name(plan.project);
  require(plan.started_from.empty() ||
              (plan.trains_in_swarm() && plan.files.contains(start_model_file) &&
               (plan.started_from == "file" || messages::is_lowercase_hex(plan.started_from, 40))),
          "only a training can start from a model, which must be among its files");
  require(plan.label.size() <= 256 && messages::printable(plan.label) == plan.label,
          "a run's name has at most 256 bytes of printable text");
  require(!plan.sites.empty() && plan.sites.size() <= 256, "a run has 1 to 256 sites");
  for (const auto& site : plan.sites) {
    require_name(site);
    require(plan.peers.contains(site) && std::ranges::count(plan.sites, site) == 1,
            "the plan must name " + site + " once, with its key");
  }
  require(plan.peers.size() == plan.sites.size(), "the plan has keys of other sites");
  require(plan.minimum >= 1 && plan.minimum <= plan.sites.size(),
          "the minimum of sites must be 1 to " + std::to_string(plan.sites.size()));
  require(plan.settings.is_object() && plan.config.is_object(), "settings and config must be maps");
  for (const auto& value : plan.config)
    require(plan.has_code() && (value.is_number() || value.is_boolean() || value.is_string()),
            "only Python code has a config, of numbers, booleans and texts");
  require_files(plan.files);
  const auto entry = plan.settings.value("script.file", json("client.py"));
  require(entry.is_string() &&
              (!plan.has_script() || (plan.kind == run_kind::client && plan.files.contains(entry))),
          "the script must be one of the plan's files");
  require(has_files_of_its_kind(plan, entry),
          "the plan's files do not fit its kind (code needs --script, client.py, or a Flower app's "
          "pyproject.toml)");
  return plan;
}

void run_plan::require_members(const roster& current, const names& taking_part) const {
  require(current.version >= roster_version,
          "the plan needs a newer roster than the hub has given");
  require(current.has(researcher, signer, "researcher"),
          "the plan's signer is not the researcher " + researcher + " of the roster");
  for (const auto& site : taking_part)
    require(peers.contains(site) && current.has(site, peers.at(site), "site"),
            messages::printable(site) + " is not a site of this plan and the roster");
}

void run_plan::require_selection(const names& taking_part) const {
  auto expected = sites;
  std::erase_if(expected,
                [&](const auto& site) { return std::ranges::count(taking_part, site) == 0; });
  require(expected == taking_part && expected.size() >= minimum,
          "the sites that take part are not those of the plan, or too few");
}

json run_plan::signed_by_site(const char* type, const std::string& site,
                              const json& document) const {
  auto statement = verified_json(type, document);
  const auto what = std::string(type, std::string_view(type).find(' '));
  require(peers.contains(site) && statement.at("signer") == peers.at(site),
          messages::printable(site) + " has not signed its " + what);
  require(statement.at("plan") == id, "the " + what + " of " + site + " is for another plan");
  return statement;
}

}  // namespace starling::actors::federation
