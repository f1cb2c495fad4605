#include "deploy/fleet/cluster/cluster_swarm.hpp"

#include <algorithm>
#include <charconv>
#include <set>
#include <sstream>
#include <stdexcept>
#include <tuple>

#include "deploy/cli/inputs/swarm_paths.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/retired_keys.hpp"
#include "deploy/config/script_source.hpp"
#include "deploy/fleet/provision/host_faults.hpp"
#include "deploy/library/earlier/replaced_inputs.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view host_placeholder = "{host}";
constexpr std::size_t cluster_hosts_max = 1000;

/// One line for each key. Those of the hosts form a section, in which `provision` edits the list.
std::string stated_text(const swarm_file& file) {
  std::string text;
  std::string hosts = "hosts:\n";
  for (const key& one : keys()) {
    auto value = file.positions.contains(one.path) ? one.write(file.options) : std::nullopt;
    if (value && one.path == "script.file")
      value = deploy::quoted(source_of(file.options.script).name);
    if (value && one.section == "hosts") hosts += "  " + one.name + ": " + *value + '\n';
    if (value && one.section != "hosts") text += one.path + ": " + *value + '\n';
  }
  return text + hosts;
}

void assign_scalar(const key& one, const std::string& text, swarm_options& options) {
  node value;
  value.what = node::kind::scalar;
  value.text = text;
  if (const auto wrong = one.read(value, "/", options))
    throw std::runtime_error(one.path + ": " + wrong->message);
}

/// The start script names the file.
bool saves(const swarm_options& options) {
  return options.checkpoint.automatic || options.checkpoint.every > 0;
}

bool names_each_host(const fs::path& path) {
  return path.string().find(host_placeholder) != std::string::npos;
}

/// What stands for `{host}` in the entries of one folder, sorted.
std::vector<std::string> names_that_match(const fs::path& pattern) {
  auto entry = pattern;
  while (names_each_host(entry.parent_path())) entry = entry.parent_path();
  const auto form = entry.filename().string();
  const auto at = form.find(host_placeholder);
  if (at == form.npos) return {};
  const auto ending = form.substr(at + host_placeholder.size());
  std::set<std::string> names;
  std::error_code error;
  for (fs::directory_iterator one(entry.parent_path(), error), end; !error && one != end;
       one.increment(error)) {
    const auto found = one->path().filename().string();
    if (found.size() <= at + ending.size()) continue;
    const auto name = found.substr(at, found.size() - at - ending.size());
    std::error_code missing;
    if (is_host_folder_name(name) && exists(fs::path(for_host(pattern, name)), missing))
      names.insert(name);
  }
  return {names.begin(), names.end()};
}

class swarm_adapter {
 public:
  swarm_adapter(const swarm_request& request, swarm_file file)
      : request_(request), file_(std::move(file)), options_(file_.options) {}

  messages::result<cluster_swarm, config_error> adapt(const fs::path& script) {
    if (options_.script.enabled()) options_.script.file = script;
    for (const auto step : {&swarm_adapter::reject_features, &swarm_adapter::take_data,
                            &swarm_adapter::list_hosts, &swarm_adapter::check_inputs}) {
      if (auto wrong = (this->*step)()) return messages::failure{*wrong};
    }
    set_defaults();

    cluster_swarm made{stated_text(file_), {}, script, std::move(warnings_)};
    auto read = read_swarm_text(made.text, file_.name,
                                script.empty() ? script : source_of(options_.script).folder);
    if (!read) {
      const auto& error = read.error();
      return messages::failure{error_at(file_, error.key, error.message, error.accepted)};
    }
    made.options = std::move(read->options);
    const auto fault = find_host_fault(made.options);
    if (fault && (fault->stops_every_program || !request_.has_own_command))
      return messages::failure{error_at(file_, fault->key, fault->message)};
    if (!saves(made.options))
      made.warnings.emplace_back(
          "the hosts save nothing, so a restart begins anew; set checkpoint.every");
    return made;
  }

 private:
  using problem = std::optional<config_error>;

  static problem flag_error(const char* flag, std::string why, std::string accepted = {}) {
    return config_error{"", 0, 0, flag, std::move(why), std::move(accepted)};
  }
  [[nodiscard]] bool states(const char* path) const { return file_.positions.contains(path); }
  void state(const char* path) {
    file_.positions.try_emplace(path, origin{file_.name, 0, 0});
    std::erase_if(options_.defaults.applied, [path](const auto& one) { return one.key == path; });
    mark_key_stated(options_, path);
  }

  problem reject_features() {
    const auto rejected = [this](const char* path, const char* why) {
      return problem(error_at(file_, path, why));
    };
    if (options_.program.enabled())
      return rejected("program.file", "each site approves a federated program and starts its host");
    if (options_.compliance.encrypt || options_.compliance.retention_days > 0) {
      return rejected(
          options_.compliance.encrypt ? "compliance.encrypt" : "compliance.retention_days",
          "the cluster's logs and copies would not be covered");
    }
    if (!options_.radio.agents.empty())
      return rejected("radio.agents", "boards need a gateway on a fixed machine; use a fleet file");
    const auto needs_address = [](const host_options& host) {
      return host.is_seat() || !host.membership.empty();
    };
    if (std::ranges::any_of(options_.hosts.list, needs_address) || !options_.hosts.beacon.empty()) {
      return rejected("hosts.list",
                      "guests, a membership and a beacon need fixed addresses; use a fleet file");
    }
    // A pod loses its home folder, and each run has a new copy of its script.
    const bool names_no_data =
        options_.script.enabled() && options_.script.data.empty() && request_.data.empty();
    if (options_.privacy.enabled() && options_.privacy.ledger.empty() &&
        (request_.engine == engine_kind::kubernetes || names_no_data)) {
      warnings_.emplace_back(
          "each such run on a cluster has a new privacy ledger; to count earlier runs, set "
          "privacy.ledger");
    }
    return std::nullopt;
  }

  problem take_data() {
    if (request_.data.empty()) return std::nullopt;
    const auto place = path_on_host(request_.data, request_.engine);
    if (options_.script.enabled()) {
      options_.script.data = {place};
      state("script.data");
      return std::nullopt;
    }
    const key& path = *find_key("data.path");
    if (!path.belongs(options_))
      return flag_error("--data", "this swarm reads no files; set data.kind, or give --script");
    assign_scalar(path, place, options_);
    state("data.path");
    return std::nullopt;
  }

  [[nodiscard]] fs::path data_pattern() const {
    if (options_.script.enabled())
      return options_.script.data.size() == 1 ? options_.script.data.front() : fs::path();
    const auto written = find_key("data.path")->write(options_);
    const auto value = parse_document(written.value_or(""), "data.path");
    return value ? value->text : "";
  }

  /// A number takes the names of the files that `{host}` matches, if there are so many.
  problem name_hosts(std::vector<std::string>& names) const {
    const auto& text = request_.hosts;
    if (text.find_first_not_of("-0123456789") != text.npos) {
      std::istringstream all(text + ',');
      for (std::string name; std::getline(all, name, ',');) {
        if (std::ranges::count(names, name) > 0)
          return flag_error("--hosts", "'" + name + "' is named twice", "different names");
        if (!is_host_folder_name(name))
          return flag_error("--hosts", "'" + name + "' cannot name a host",
                            "names without a blank, a slash or a leading dot");
        names.push_back(name);
      }
      return std::nullopt;
    }
    std::size_t count = 0;
    std::from_chars(text.data(), text.data() + text.size(), count);
    if (count == 0 || count > cluster_hosts_max) {
      return flag_error("--hosts", text.empty() ? "missing" : text + " is out of range",
                        "1 to 1000, or names such as north,south");
    }
    if (request_.engine == engine_kind::slurm) names = names_that_match(data_pattern());
    if (names.size() != count && !names.empty() && std::ranges::count(names, "host1") == 0) {
      const auto found = std::to_string(names.size());
      return flag_error("--hosts", data_pattern().string() + " matches " + found + " of them",
                        found + ", or names such as " + names.front());
    }
    if (names.size() != count) names.clear();
    while (names.size() < count) names.push_back("host" + std::to_string(names.size() + 1));
    return std::nullopt;
  }

  problem list_hosts() {
    auto& hosts = options_.hosts.list;
    std::vector<std::string> names;
    if (hosts.empty() || !request_.hosts.empty()) {
      if (auto wrong = name_hosts(names)) return wrong;
    }
    if (!hosts.empty() && !request_.hosts.empty() && request_.hosts != std::to_string(hosts.size()))
      return flag_error("--hosts", "the swarm file lists the hosts", std::to_string(hosts.size()));
    if (hosts.empty()) {
      if (!states("swarm.nodes")) options_.nodes = names.size();
      if (options_.nodes < names.size()) {
        return flag_error("--hosts", "there are more hosts than nodes (swarm.nodes)",
                          "at most " + std::to_string(options_.nodes));
      }
      const auto each = options_.nodes / names.size();
      for (const auto& name : names)
        hosts.push_back({name, "", each + (hosts.size() < options_.nodes % names.size() ? 1 : 0)});
      state("swarm.nodes");
      state("hosts.list");
    }
    for (std::size_t i = 0; i < hosts.size(); ++i) {
      hosts[i].address = "host-" + std::to_string(i) + ".invalid:7600";
      hosts[i].peer.clear();
    }
    deal_script_data();
    return std::nullopt;
  }

  /// One place for each host, or one with `{host}`.
  void deal_script_data() {
    auto& hosts = options_.hosts.list;
    const auto places = options_.script.data;
    const bool is_pattern = places.size() == 1 && names_each_host(places.front());
    if (!is_pattern && (places.size() < 2 || places.size() != hosts.size())) return;
    for (std::size_t i = 0; i < hosts.size(); ++i) {
      if (hosts[i].data.empty() && hosts[i].nodes > 0)
        hosts[i].data = for_host(places[is_pattern ? 0 : i], hosts[i].name);
    }
    options_.script.data.clear();
    file_.positions.erase("script.data");
  }

  problem check_inputs() {
    auto readers = options_;
    std::erase_if(readers.hosts.list, [](const host_options& host) {
      return host.nodes == 0 || host.role == host_role::observer;
    });
    for (const auto& [name, path] : inputs_of(readers)) {
      if (path.empty() || find_key(name) == nullptr || !states(name.c_str()) ||
          name == "script.file" || name == "script.output" || name == "checkpoint.path" ||
          name == "strategy.command" || name == "objective.command")
        continue;
      if (auto why = why_unusable(name, path); !why.empty()) return error_at(file_, name, why);
    }
    return std::nullopt;
  }

  [[nodiscard]] std::string why_unusable(const std::string& name, const fs::path& path) const {
    if (request_.engine == engine_kind::slurm) {
      const bool is_required = name == "hosts.list" || use_of_path_key(name) == path_use::required;
      const bool is_prefix = std::holds_alternative<dataset::idx>(options_.data);
      std::error_code missing;
      return !is_required || is_prefix || exists(path, missing) ? ""
                                                                : path.string() + ": no such file";
    }
    const bool is_on_claim = *path.lexically_relative(claim_mount).begin() != "..";
    if (is_on_claim && (name == "privacy.ledger" || name == "aggregation.reputation.path"))
      return "the claim is read-only; name a path in a volume of --pod-template";
    if (!is_on_claim || request_.has_claim || request_.has_pod_template) return {};
    return "a pod cannot read this machine's files; put " +
           path.lexically_relative(claim_mount).string() +
           " on a volume, and name its claim with --claim";
  }

  void set_defaults() {
    apply_defaults(options_);  // those between hosts apply only now
    const auto set = [this](const char* path, const std::string& value) {
      if (states(path)) return;
      assign_scalar(*find_key(path), value, options_);
      state(path);
    };
    set("hosts.start_within", "1h");
    set("hosts.return_within", "24h");  // also for a split model
    // The engine brings every host back, so going on without one would only lose its rounds.
    const auto& rounds = options_.rounds;
    const auto sites = std::ranges::count_if(options_.hosts.list, &host_options::is_site);
    if (options_.hosts.needs_majority() && !options_.has_shared_search() && rounds.quorum >= 1 &&
        sites > 1 && rounds.mode == round_mode::synchronous && options_.hosts.backup_roots.empty())
      set("hosts.minimum", std::to_string(sites));
    if (saves(options_)) file_.positions.erase("checkpoint.path");
    file_.positions.erase(edition_path);  // edition 1 would need the keys that are left out
  }

  const swarm_request& request_;
  swarm_file file_;
  swarm_options& options_;
  std::vector<std::string> warnings_;
};

}  // namespace

std::string for_host(std::string text, const std::string& name) {
  for (auto at = text.find(host_placeholder); at != text.npos;
       at = text.find(host_placeholder, at + name.size()))
    text.replace(at, host_placeholder.size(), name);
  return text;
}

fs::path path_on_host(const fs::path& given, engine_kind engine) {
  return (engine == engine_kind::slurm ? absolute(given) : claim_mount / given).lexically_normal();
}

messages::result<cluster_swarm, config_error> swarm_for_cluster(const swarm_request& request) {
  auto file = read_swarm_file(request.file, request.overrides);
  if (!file) return messages::failure{file.error()};
  const auto script = file->options.script.file;
  std::vector<std::string> command;
  if (request.engine == engine_kind::kubernetes) {
    if (const auto* program = std::get_if<objective::process>(&file->options.objective))
      command = program->command;
    auto overrides = request.overrides;
    for (auto& one : overrides) {
      if (find_key(one.key)->type == "path") one.value = path_on_host(one.value, request.engine);
    }
    auto document = parse_document_file(request.file, "a swarm file");
    if (!document) return messages::failure{document.error()};
    file = read_swarm_document(*std::move(document), file->name, claim_mount, overrides);
    if (!file) return messages::failure{file.error()};
  }
  auto made = swarm_adapter(request, *std::move(file)).adapt(script);
  if (made) made->command = std::move(command);
  return made;
}

bool is_same_cluster_swarm(const std::string& text, const std::string& other) {
  const auto meaning = [](const swarm_options& o) {
    return std::tuple(to_stable_yaml(o), o.rounds.quorum_given, o.rounds.deadline_given,
                      o.script.steps_given);
  };
  const auto first = read_swarm_text(text, "swarm.yaml", "/");
  const auto second = read_swarm_text(other, "swarm.yaml", "/");
  return first && second && meaning(first->options) == meaning(second->options);
}

messages::result<std::string, config_error> with_addresses(
    const std::string& text, const std::vector<std::string>& addresses) {
  auto file = read_swarm_text(text, "swarm.yaml", "/");
  if (!file) return messages::failure{file.error()};
  auto& options = file->options;
  if (options.hosts.list.size() != addresses.size())
    return messages::failure{error_at(*file, "hosts.list", "these are not the hosts of the run")};
  for (std::size_t i = 0; i < addresses.size(); ++i) options.hosts.list[i].address = addresses[i];

  return stated_text(*file);
}

}  // namespace starling::deploy
