#include "deploy/server/federation/plan/site_file.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>

#include "actors/program/part/site_policy.hpp"
#include "deploy/config/keys/table_dictionary.hpp"
#include "deploy/config/value.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "optimizers/datasets/dictionary/mapping.hpp"

namespace starling::deploy::federation {

namespace {

/// Reads the keys of one map, all of which are optional.
class map_reader {
 public:
  map_reader(const node& map, std::string prefix, const std::filesystem::path& file)
      : map_(map), prefix_(std::move(prefix)), file_(file) {
    if (map.what != node::kind::map && map.what != node::kind::null)
      reject("", complain(map, describe(map) + " is not a map", ""));
  }

  const node& child(const std::string& name) {
    static const node absent;
    known_.push_back(name);
    const auto found = std::ranges::find(map_.children, name, &node::key);
    return found == map_.children.end() ? absent : *found;
  }

  template <class T>
  void read(const std::string& name, const value<T>& how, T& into) {
    const auto& given = child(name);
    if (given.key.empty()) return;
    if (const auto wrong = how.read(given, file_.parent_path(), into)) reject(name, *wrong);
  }

  template <class T>
  void read(const std::string& name, const value<T>& how, std::optional<T>& into) {
    T found{};
    read(name, how, found);
    if (std::ranges::count(map_.children, name, &node::key) > 0) into = std::move(found);
  }

  /// For a map by name: calls `use` with each name and a reader of its keys.
  void each(const std::string& name,
            const std::function<void(const std::string&, map_reader&)>& use) {
    const map_reader all(child(name), prefix_ + '.' + name, file_);
    for (const auto& one : all.map_.children) {
      all.check(one.key, [&] { require_name(one.key); });
      map_reader in(one, all.prefix_ + '.' + one.key, file_);
      use(one.key, in);
      in.reject_other_keys();
    }
  }

  /// Gives a rejection the place of that key.
  void check(const std::string& name, const std::function<void()>& rule) const {
    const auto found = std::ranges::find(map_.children, name, &node::key);
    if (const auto why = rejection_by(rule); !why.empty())
      reject(name, complain(found == map_.children.end() ? map_ : *found, why, ""));
  }

  void reject_other_keys() const {
    for (const auto& one : map_.children) {
      if (std::ranges::count(known_, one.key) == 0)
        reject(one.key, {one.key_line, one.key_column, "",
                         "unknown key" + did_you_mean(one.key, known_), listed(known_)});
    }
  }

  [[noreturn]] void reject(const std::string& name, const complaint& why) const {
    const auto key = prefix_ + (prefix_.empty() || name.empty() ? "" : ".") + name + why.below;
    throw std::invalid_argument(to_string(
        config_error{file_.string(), why.line, why.column, key, why.message, why.accepted}));
  }

 private:
  const node& map_;
  std::string prefix_;
  const std::filesystem::path& file_;
  names known_;
};

value<std::string> word_of(const names& words) {
  std::vector<named<std::string>> all;
  for (const auto& word : words) all.push_back({word, word});
  return one_of(all);
}

site_dataset read_dataset(const node& map, const std::filesystem::path& file) {
  site_dataset data;
  map_reader in(map, "datasets." + map.key, file);
  in.read("path", path(), data.path);
  in.read("kind", word_of({"csv", "npz", "idx", "pictures", "text"}), data.kind);
  in.read("epsilon", real<double>({0, 1000, true}), data.epsilon);
  in.read("version", text(64, false), data.version);
  in.read("catalogue", flag(), data.catalogue);
  in.read("mounts", list(path(), 0, 256), data.mounts);
  in.read("columns", list(text(256, false), 1, 1000), data.columns);
  for (const std::string name : {"separator", "decimal", "header", "encoding", "sheet", "arrays",
                                 "reader", "person", "non_identifying"}) {
    if (const auto& given = in.child(name); !given.key.empty())
      data.format["data." + name] = json_of(given);
  }
  const auto& factors = in.child("factors");
  map_reader each(factors, "datasets." + map.key + ".factors", file);
  for (const auto& one : factors.children) {
    double factor = 1;
    each.read(one.key, real<double>({0, 1e30, true}), factor);
    data.factors.push_back(json::object({{one.key, factor}}));
  }
  const auto& variables = in.child("variables");
  const map_reader mapped(variables, "datasets." + map.key + ".variables", file);
  for (const auto& one : variables.children) {
    try {
      optimizers::parse_mapping('{' + quoted(one.key) + ": " + flow_text(one) + '}');
    } catch (const std::invalid_argument& error) {
      mapped.reject("", {one.key_line, one.key_column, "", error.what(), ""});
    }
    data.format["data.mapping"] = absolute(file).string();
  }
  data.variables = flow_text(variables);
  in.reject_other_keys();
  try {
    require_name(map.key);
    require(!data.path.empty(), "path is missing");
    require(data.kind == "csv" ||
                (data.columns.empty() && data.factors.empty() && variables.children.empty()),
            "only a table has columns, factors and variables");
    auto settings = data.format;
    settings.update({{"data.kind", data.kind}, {"data.path", "{host}"}});
    options_in(settings);
  } catch (const std::invalid_argument& error) {
    in.reject("", complain(map, error.what(), ""));
  }
  return data;
}

value<bool> approval_mode() {
  return one_of<bool>({{"manual", false}, {"automatic", true}});
}

value<names> kinds_of_run() {
  return list(word_of({"training", "evaluation", "statistics", "code"}), 0, 4);
}

void read_people(map_reader& in, const value<names>& datasets,
                 std::map<std::string, personal_limits>& into) {
  in.each("people", [&](const std::string& name, map_reader& person) {
    person.read("datasets", datasets, into[name].datasets);
    person.read("allow", kinds_of_run(), into[name].allow);
  });
}

void read_rights(map_reader& in, const names& offered, site_rules& rules) {
  const auto datasets = list(word_of(offered), 0, 256);
  in.read("datasets", datasets, rules.datasets);
  read_people(in, datasets, rules.people);
  in.each("projects", [&](const std::string& name, map_reader& keys) {
    auto& grant = rules.projects[name];
    grant.automatic_members = rules.automatic_members;
    keys.read("datasets", datasets, grant.datasets);
    keys.read("allow", kinds_of_run(), grant.allow);
    keys.read("approve", approval_mode(), grant.automatic);
    keys.read("members", approval_mode(), grant.automatic_members);
    keys.read("epsilon", real<double>({0, 1000, true}), grant.epsilon);
    keys.read("until", text(64, false), grant.until);
    if (!grant.until.empty()) keys.check("until", [&] { require_date(grant.until); });
    read_people(keys, datasets, grant.people);
  });
}

compliance_options read_compliance(const node& map, const std::filesystem::path& file) {
  compliance_options found;
  map_reader in(map, "compliance", file);
  in.read("encrypt", flag(), found.encrypt);
  in.read("key", path(), found.key);
  in.read("passphrase", path(), found.passphrase);
  in.read("log_access", flag(), found.log_access);
  in.check("retention_days", [&] {
    require(std::ranges::count(map.children, "retention_days", &node::key) == 0,
            "a site has it as policy.retention_days");
  });
  in.reject_other_keys();
  in.check("encrypt", [&] {
    require(found.encrypt ? found.key.empty() != found.passphrase.empty()
                          : found.key.empty() && found.passphrase.empty(),
            "`encrypt: true` goes with either `key`, a file from `starling keygen --checkpoint`, "
            "or `passphrase`");
  });
  return found;
}

site_rules read_rules(const node& map, const std::filesystem::path& file, const names& datasets) {
  site_rules rules;
  map_reader in(map, "policy", file);
  const auto mode = approval_mode();
  in.read("researchers", list(text(32, false), 0, members_max), rules.researchers);
  in.read("approve", mode, rules.automatic);
  in.read("allow", list(word_of({"training", "statistics", "jobs", "code", "evaluation"}), 0, 5),
          rules.allow);
  in.read("members", mode, rules.automatic_members);
  in.read("secure_aggregation", flag(), rules.secure_aggregation);
  in.read("epsilon_max", real<double>({0, 1000, true}), rules.epsilon_max);
  in.read("delta", real<double>({1e-12, 1, false, true}), rules.delta);
  in.read("minimum_sites", whole<std::size_t>(1, 256), rules.minimum_sites);
  in.read("statistics", word_of({"default", "standard"}), rules.statistics);
  in.read("smallest_cell", whole<std::size_t>(0, 1'000'000'000), rules.smallest_cell);
  const bool is_given = std::ranges::count(map.children, "smallest_cell", &node::key) > 0;
  rules.statistics_cell = is_given || rules.statistics == "default"
                              ? rules.smallest_cell
                              : programs::site_policy::standard().smallest_cell;
  in.read("total_cells", flag(), rules.total_cells);
  in.read("checks", flag(), rules.checks);
  in.read("parallel_runs", whole<std::size_t>(1, 64), rules.parallel_runs);
  in.read("cores", whole<std::size_t>(0, 1024), rules.cores);
  in.read("memory_mb", whole<std::size_t>(0, 100'000'000), rules.memory_mb);
  in.read("python", path(), rules.python);
  in.read("ranks", whole<std::size_t>(1, 64), rules.ranks);
  in.read("isolation", one_of<bool>({{"required", true}, {"off", false}}), rules.isolation);
  in.read("processes", whole<std::size_t>(8, 65'536), rules.processes);
  in.read("models", path(), rules.models);
  in.read("mounts", list(path(), 0, 256), rules.mounts);
  in.read("variables", list(text(4'096, false), 0, 256), rules.variables);
  in.check("variables", [&] {
    for (const auto& one : rules.variables) {
      const auto name = one.substr(0, one.find('='));
      const auto fits = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
      require(!name.empty() && std::ranges::all_of(name, fits),
              "'" + one + "' is no variable (accepted: NAME or NAME=VALUE)");
    }
  });
  double days = 0;
  in.read("retention_days", real<double>({0, 36'500}), days);
  rules.retention = static_cast<wall_time>(std::ceil(days * 86'400'000));
  read_rights(in, datasets, rules);
  in.reject_other_keys();
  return rules;
}

}  // namespace

site_rules site_rules::for_project(const std::string& name) const {
  auto rules = *this;
  if (name.empty()) return rules;
  const auto& grant = projects.at(name);
  rules.allow = grant.allow;
  if (grant.epsilon > 0 && (epsilon_max == 0 || grant.epsilon < epsilon_max))
    rules.epsilon_max = grant.epsilon;
  return rules;
}

site_grants site_file::grants() const {
  auto all = policy.projects;
  names offered;
  for (const auto& entry : datasets) offered.push_back(entry.first);
  all[""] = {.datasets = policy.datasets.value_or(offered),
             .allow = policy.allow,
             .automatic = policy.automatic,
             .people = policy.people,
             .researchers = policy.researchers};
  return all;
}

bool site_file::allows_code() const {
  return std::ranges::any_of(
      grants(), [](const auto& one) { return std::ranges::count(one.second.allow, "code") > 0; });
}

site_file site_file::read(const node& document, const std::filesystem::path& file) {
  site_file site;
  map_reader in(document, "", file);
  const auto& datasets = in.child("datasets");
  const map_reader by_name(datasets, "datasets", file);
  for (const auto& one : datasets.children) {
    const auto data = read_dataset(one, file);
    for (const auto& [name, other] : site.datasets) {
      if (other.path == data.path && other.epsilon + data.epsilon > 0)
        by_name.reject(
            one.key,
            complain(one, name + " is the same file, and a privacy budget needs one name", ""));
      if (other.path == data.path && other.variables != data.variables)
        by_name.reject(one.key,
                       complain(one, name + " is the same file, and has other variables", ""));
    }
    site.datasets[one.key] = data;
  }
  site.policy = read_rules(in.child("policy"), file, site.grants().at("").datasets);
  site.compliance = read_compliance(in.child("compliance"), file);
  in.read("direct", text(256, false), site.direct);
  in.reject_other_keys();
  return site;
}

}  // namespace starling::deploy::federation
