#include "deploy/server/federation/plan/plan_settings.hpp"

#include <algorithm>

#include "deploy/config/key.hpp"
#include "deploy/server/federation/plan/table_settings.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/datasets/columns/cohort.hpp"

namespace starling::deploy::federation {

namespace {

void require_submittable(const std::string& path, const std::string& place) {
  if (const key* known = find_key(path); known != nullptr && known->is_set_by(set_by::plan)) return;
  const auto shown = place + messages::printable(path.substr(0, 100));
  const auto near = nearest_key(path);
  require(find_key(path) != nullptr,
          shown + ": unknown key" + (near.empty() ? "" : "; did you mean " + near + '?'));
  require(path != "data.derive",
          shown +
              ": an expression can single out a row, and a training has no cell rule for its "
              "inputs; let the sites add the column in their query or their table");
  throw std::invalid_argument(shown +
                              ": a plan cannot set this key; the sites decide on paths, commands, "
                              "addresses and file formats" +
                              (path == "data.path"     ? " (name a data set with data.name)"
                               : path == "script.file" ? " (name a script with --script)"
                                                       : ""));
}

swarm_options read_settings(const json& settings, default_set set) {
  auto file = read_swarm_text(actors::as_text(settings), "the plan", "/", {}, set);
  if (file) return std::move(file->options);
  const auto& error = file.error();
  throw std::invalid_argument(
      messages::printable(error.key + ": " + error.message +
                          (error.accepted.empty() ? "" : " (accepted: " + error.accepted + ')')));
}

/// Only a file that states every key may have edition 1, and a plan cannot state the sites' keys.
void check_retired_key(const std::string& path, const node& value, const std::string& place) {
  require(options_in({{path, json_of(value)}}).defaults.named_edition != 1,
          place + path +
              ": the defaults of edition 1 are gone\nhint: delete the edition to get today's "
              "defaults; `starling federation repeat` runs an earlier plan with its own values");
}

/// As in a swarm file, the keys of a replaced kind are dropped.
void drop_keys_of_other_kinds(run_plan& plan, const std::string& chooser, const std::string& kind) {
  for (const auto& other : keys()) {
    if (other.chooser == chooser && other.path != chooser &&
        std::ranges::count(other.defaults, kind, &key::kind_default::kind) == 0)
      plan.settings.erase(other.path);
  }
}

void set_in_plan(run_plan& plan, const std::string& path, const node& value,
                 const std::string& place) {
  if (path == "data.name" || path == "swarm.name") {
    require(value.what == node::kind::scalar,
            place + path + ": " + describe(value) + " is not a name");
    (path == "data.name" ? plan.dataset : plan.label) = value.text;
    return;
  }
  if (path == "script.config") {
    for (const auto& one : value.children) add_config(plan, one.text);
    return;
  }
  if (const key* known = find_key(path); known != nullptr && known->is_retired)
    return check_retired_key(path, value, place);
  require_submittable(path, place);
  plan.settings[path] = json_of(value);
}

/// The file of a local run also serves in a federation: `tables/patients.csv.gz` stands for the
/// sites' data set `patients`. The path itself is no part of the plan.
std::string dataset_named_by(const std::filesystem::path& path) {
  const auto name = (path.has_filename() ? path : path.parent_path()).filename().string();
  return name.substr(0, name.find('.'));
}

void add_section(run_plan& plan, const node& section, const std::string& prefix,
                 const std::string& file) {
  const auto place = [&](const node& at) {
    return file + ':' + std::to_string(std::max<std::size_t>(at.key_line, 1)) + ": ";
  };
  require(section.what == node::kind::map || section.what == node::kind::null,
          place(section) + describe(section) + " stands where a map of keys is expected");
  for (const auto& child : section.children) {
    const auto path = prefix + child.key;
    if (path == "script" && child.what == node::kind::scalar) {
      require_submittable("script.file", place(child));
    } else if (path == "data.path" && child.what == node::kind::scalar) {
      if (plan.dataset.empty()) plan.dataset = dataset_named_by(child.text);
    } else if (find_section(path) != nullptr) {
      add_section(plan, child, path + '.', file);
    } else {
      set_in_plan(plan, path, child, place(child));
    }
  }
}

}  // namespace

json json_of(const node& value) {
  if (value.what == node::kind::null) return nullptr;
  if (value.what == node::kind::scalar) return value.text;
  auto all = value.what == node::kind::map ? json::object() : json::array();
  for (const auto& one : value.children)
    (all.is_object() ? all[one.key] : all[all.size()]) = json_of(one);
  return all;
}

void add_settings(run_plan& plan, const node& document, const std::string& file) {
  add_section(plan, document, "", file);
}

void add_config(run_plan& plan, const std::string& setting) {
  const auto equals = setting.find('=');
  require(equals != std::string::npos && equals > 0,
          "config: '" + messages::printable(setting) + "' is not KEY=VALUE");
  const auto text = setting.substr(equals + 1);
  const auto value = json::parse(text, nullptr, false);
  const bool is_typed = value.is_number() || value.is_boolean() || value.is_string();
  plan.config[setting.substr(0, equals)] = is_typed ? value : json(text);
}

void add_setting(run_plan& plan, const override_value& value) {
  const auto parsed = parse_document(value.value, value.origin);
  if (!parsed) throw std::invalid_argument(to_string(parsed.error()));
  set_in_plan(plan, value.key, *parsed, "");
  drop_keys_of_other_kinds(plan, value.key, parsed->text);
}

swarm_options options_in(const json& settings) {
  return read_settings(settings, default_set::stored);
}

json swarm_settings(const run_plan& plan, const names& sites) {
  auto all = plan.settings;
  std::size_t nodes_each = 1;
  if (all.contains("swarm.nodes")) {
    const auto nodes = options_in({{"swarm.nodes", all["swarm.nodes"]}}).nodes;
    nodes_each = nodes / plan.sites.size();
    require(nodes % plan.sites.size() == 0 && nodes_each <= 64,
            "swarm.nodes: leave it out, or give 1 to 64 nodes for each of the " +
                std::to_string(plan.sites.size()) + " sites");
  }
  all["swarm.name"] = plan.id;  // hosts of different plans then reject each other
  all["swarm.nodes"] = nodes_each * sites.size();
  auto& hosts = all["hosts.list"];
  for (const auto& site : sites)
    hosts.push_back({{"name", site},
                     {"peer", plan.peers.at(site)},
                     {"nodes", nodes_each},
                     {"address", "tcp://127.0.0.1:" + std::to_string(hosts.size() + 1)}});
  // The hub ends the run if a site fails, so the others can wait for one that loads its data.
  if (plan.minimum >= sites.size()) all["hosts.start_within"] = "1h";
  if (plan.trains_in_swarm()) {
    all["hosts.minimum"] = plan.minimum;
    all.emplace("checkpoint.every", 1);
    all.emplace("topology.kind", "star");
  }
  if (!plan.has_code() || needs_table(plan)) {
    all.emplace("data.kind", "csv");
    all["data.path"] = "{host}";
  } else {
    all.erase("data.reader");
  }
  return all;
}

namespace {

bool applies_to(const run_plan& plan, const std::string& path) {
  const auto is_among = [&](const names& all) { return std::ranges::count(all, path) > 0; };
  switch (plan.kind) {
    case run_kind::training:
      return !path.starts_with("program.");
    case run_kind::statistics:
      return is_among({"program.noise", "secure_aggregation.enabled"});
    case run_kind::evaluation:
      return is_among(
          {"data.where", "privacy.epsilon", "privacy.delta", "secure_aggregation.enabled"});
    case run_kind::check:
      return path == "data.variables";
    case run_kind::client:
      if (!path.starts_with("data.")) return !path.starts_with("program.");
      return plan.has_script() && is_among({"data.kind", "data.label", "data.columns",
                                            "data.variables", "data.where", "data.reader"});
    case run_kind::flower:
      break;
  }
  return false;
}

}  // namespace

bool has_one_aggregate(const swarm_options& options) {
  return std::holds_alternative<topology::star>(options.topology) ||
         std::holds_alternative<topology::mesh>(options.topology) ||
         std::holds_alternative<topology::hierarchical>(options.topology);
}

void add_defaults(run_plan& plan) {
  if (!plan.trains_in_swarm()) return;
  // The hub does the long wait. It begins another attempt from the checkpoints whenever enough
  // sites are there, also without a lost root, but only once the hosts have given up.
  plan.settings.emplace("hosts.return_within", "1min");
  const bool is_stated = plan.settings.contains("hosts.agree_on_model");
  auto settings = swarm_settings(plan, plan.sites);
  settings.erase("swarm.name");  // a plan has no id until it is signed
  const auto options = read_settings(settings, default_set::current);
  // Retired keys are among these: sites of release 0.5.0 obey them, and all hosts compare some.
  for (const auto& one : options.defaults.applied) {
    if (!find_key(one.key)->is_set_by(set_by::plan) || !applies_to(plan, one.key)) continue;
    plan.settings[one.key] = json_of(parse_document(one.value, one.key).value());
    drop_keys_of_other_kinds(plan, one.key, one.value);
  }
  if (has_one_aggregate(options) && !is_stated) plan.settings.erase("hosts.agree_on_model");
  if (plan.has_script()) plan.settings.emplace("data.reader", "3");  // it may call `table()`
}

swarm_options options_of(const run_plan& plan) {
  for (const auto& setting : plan.settings.items()) {
    const auto& path = setting.key();
    if (path == "script.file") continue;  // `run_plan::read` has checked it
    require_submittable(path, "");
    require(plan.has_script() || !path.starts_with("script."), path + ": it needs --script");
    require(plan.has_code() || path != "strategy.personal",
            path + ": in a federation, only Python code can have personal layers");
    require(path != "data.reader" || setting.value() == "3",
            "data.reader: a plan can ask only for 3; the earlier readers only continue what was "
            "stored");
    require(applies_to(plan, path),
            path + ": it does not apply to a run of the kind " + to_string(plan.kind));
  }
  auto options = options_in(swarm_settings(plan, plan.sites));
  if (const auto* table = std::get_if<dataset::csv>(&options.data);
      table != nullptr && !table->where.empty()) {
    require(!options.privacy.enabled(),
            "data.where: one row could stop an expression, so a private run has none; let the "
            "sites offer the cohort as a data set");
    const auto why = rejection_by([&] { optimizers::cohort::parse(table->where, {}, {}); });
    require(why.empty(), "data.where: " + why);
  }
  require(plan.kind != run_kind::evaluation || !options.secure_aggregation.enabled ||
              (plan.minimum == plan.sites.size() && plan.minimum > 1),
          "secure_aggregation.enabled: an evaluation with masks needs two or more sites, and all "
          "of them");
  return options;
}

}  // namespace starling::deploy::federation
