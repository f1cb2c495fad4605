#include "deploy/server/federation/plan/site_file.hpp"

#include <algorithm>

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
  in.read("columns", list(text(256, false), 1, 1000), data.columns);
  for (const std::string name : {"separator", "decimal", "header", "encoding", "sheet", "arrays"}) {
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

site_rules read_rules(const node& map, const std::filesystem::path& file) {
  site_rules rules;
  map_reader in(map, "policy", file);
  const auto mode = one_of<bool>({{"manual", false}, {"automatic", true}});
  in.read("researchers", list(text(32, false), 0, members_max), rules.researchers);
  in.read("approve", mode, rules.automatic);
  in.read("allow", list(word_of({"training", "statistics", "jobs", "code"}), 0, 4), rules.allow);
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
  in.reject_other_keys();
  return rules;
}

}  // namespace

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
  site.policy = read_rules(in.child("policy"), file);
  in.read("direct", text(256, false), site.direct);
  in.reject_other_keys();
  return site;
}

}  // namespace starling::deploy::federation
