#include "deploy/cli/inputs/swarm_paths.hpp"

#include <map>
#include <system_error>
#include <variant>

#include "deploy/config/key.hpp"
#include "deploy/config/swarm_file.hpp"
#include "optimizers/datasets/schema/member_tables.hpp"

// The options hold absolute paths, which no longer show whether a file moves with the swarm file.
// So the paths are taken from the text, and the options only say which keys apply.

namespace starling::deploy {

namespace {

bool is_path_type(std::string_view type) {
  return type == "path" || type == "list of paths";
}

/// A key's value as it was written, and the folder that its paths are relative to.
struct written_value {
  node text;
  std::filesystem::path folder;

  [[nodiscard]] std::filesystem::path resolve(const node& scalar) const {
    auto name = scalar.text;
    if (name.empty() || !expand_home(name).empty()) return {};
    return (folder / name).lexically_normal();
  }
};
using written_values = std::map<std::string, written_value>;

void collect_written_values(const node& section, const std::string& prefix,
                            const std::filesystem::path& folder, written_values& all) {
  for (const node& child : section.children) {
    const auto name = prefix + child.key;
    if ((name == "program" || name == "script") && child.what == node::kind::scalar) {
      all[name + ".file"] = {child, folder};
    } else if (find_section(name) != nullptr) {
      collect_written_values(child, name + '.', folder, all);
    } else {
      all[name] = {child, folder};
    }
  }
}

void override_written_values(std::span<const override_value> overrides, written_values& all) {
  for (const auto rank : {override_value::rank::environment, override_value::rank::flag}) {
    for (const auto& one : overrides) {
      if (one.from != rank) continue;
      node text;
      text.text = one.value;
      if (find_key(one.key)->is_list) text = parse_document(one.value, one.origin).value();
      all[one.key] = {text, {}};
    }
  }
}

class swarm_path_list {
 public:
  swarm_path_list(const swarm_options& options, const written_values& values)
      : options_(options), values_(values) {}

  std::vector<named_path> collect() && {
    for (const auto& [name, value] : values_) {
      const key& one = *find_key(name);
      if (!one.belongs(options_) || name == "hosts.list") continue;
      if (name == "data.path" && !options_.own.contains("data")) {
        add_data(value.resolve(value.text));
      } else if (name == "strategy.command" || name == "objective.command") {
        add_program_files(value, one.path);
      } else {
        add_key(one, value);
      }
    }
    return std::move(paths_);
  }

 private:
  void add(const std::filesystem::path& path, const std::string& name) {
    if (path.empty()) return;
    const bool own_kind = options_.own.contains(name.substr(0, name.find('.')));
    const auto use =
        own_kind ? path_use::if_present : use_of_path_key(name).value_or(path_use::if_present);
    const bool idx = use == path_use::required && (name == "data.path" || name == host_data_key) &&
                     std::holds_alternative<dataset::idx>(options_.data);
    paths_.push_back({path, idx ? path_use::idx_set : use, name});
  }

  void add_value(const written_value& value, const node& text, const std::string& name) {
    add(value.resolve(text), name);
    for (const node& element : text.children) add(value.resolve(element), name);
  }

  void add_key(const key& one, const written_value& value) {
    if (one.is_place()) add_value(value, value.text, one.path);
    for (const auto& part : one.parts) {
      if (!is_path_type(part.type)) continue;
      for (const node& entry : value.text.children) {
        add_value(value, field(entry, part.name), one.path + '.' + part.name);
      }
    }
  }

  /// The words that name a file beside the swarm file, or else in the working directory.
  void add_program_files(const written_value& command, const std::string& name) {
    for (const node& word : command.text.children) {
      for (const auto& file : {command.folder / word.text, std::filesystem::path(word.text)}) {
        if (std::error_code absent; !is_regular_file(file, absent)) continue;
        add(file.lexically_normal(), name);
        break;
      }
    }
  }

  /// As `actors::tables_of_hosts` and `optimizers::member_tables` choose the tables.
  void add_data(const std::filesystem::path& data) {
    const auto& hosts = options_.hosts.list;
    bool by_host = data.string().find(optimizers::host_mark) != std::string::npos;
    for (const auto& host : hosts) by_host = by_host || !host.data.empty();
    if (by_host && !hosts.empty()) return add_host_data(data);
    const bool tables = std::holds_alternative<dataset::csv>(options_.data);
    const auto members = tables ? optimizers::member_tables(data, options_.nodes)
                                : std::vector<optimizers::member_table>();
    if (members.empty()) add(data, "data.path");
    for (const auto& member : members) add(member.path, "data.path");
  }

  void add_host_data(const std::filesystem::path& data) {
    const auto& list = values_.at("hosts.list");
    for (std::size_t i = 0; i < options_.hosts.list.size(); ++i) {
      const auto& host = options_.hosts.list[i];
      if (host.nodes == 0 || host.role == host_role::observer) continue;
      if (host.data.empty()) add(optimizers::table_of_host(data, host.name), "data.path");
      add(list.resolve(field(list.text.children[i], "data")), host_data_key);
    }
  }

  static node field(const node& entry, const std::string& name) {
    for (const node& child : entry.children) {
      if (child.key == name) return child;
    }
    return {};
  }

  static constexpr const char* host_data_key = "hosts.list.data";
  const swarm_options& options_;
  const written_values& values_;
  std::vector<named_path> paths_;
};

}  // namespace

std::vector<std::string> path_keys() {
  std::vector<std::string> names;
  for (const key& one : keys()) {
    if (one.is_place()) names.push_back(one.path);
    for (const auto& part : one.parts) {
      if (is_path_type(part.type)) names.push_back(one.path + '.' + part.name);
    }
  }
  return names;
}

std::optional<path_use> use_of_path_key(std::string_view name) {
  using enum path_use;
  static const std::map<std::string_view, path_use> uses{
      {"aggregation.reputation.path", if_present},
      {"checkpoint.key", secret},
      {"checkpoint.passphrase", secret},
      {"checkpoint.path", not_read},
      {"compliance.key", secret},
      {"compliance.passphrase", secret},
      {"data.inputs", required},
      {"data.labels", required},
      {"data.mapping", required},
      {"data.path", required},
      {"data.tokenizer", parameters},
      {"hosts.bans", not_read},  // only `starling node` reads it
      {"hosts.list.data", required},
      {"model.embedder", required},
      {"model.folder", parameters},
      {"model.path", required},
      {"objective.command", if_present},
      {"objective.path", required},
      {"privacy.ledger", secret},       // a copy would let the budget be spent twice
      {"program.approvals", not_read},  // only `starling node` reads it
      {"program.file", required},
      {"program.log", not_read},
      {"program.policy", if_present},  // `standard` needs no file
      {"radio.agents.public_key", required},
      {"radio.images", if_present},
      {"radio.key", secret},
      {"radio.mqtt.ca_file", required},
      {"radio.mqtt.cert_file", required},
      {"radio.mqtt.key_file", secret},
      {"radio.mqtt.password_file", secret},
      {"script.data", required},
      {"script.file", required},
      {"script.output", not_read},
      {"strategy.command", if_present},
      {"strategy.episodes", required},
      {"topology.file", required}};
  const auto found = uses.find(name);
  return found == uses.end() ? std::nullopt : std::optional(found->second);
}

messages::result<std::vector<named_path>, config_error> swarm_paths(
    const std::filesystem::path& file, std::span<const override_value> overrides) {
  const auto document = parse_document_file(file, "a swarm file");
  if (!document) return messages::failure{document.error()};
  const auto read =
      read_swarm_document(*document, document_name(file), file.parent_path(), overrides);
  if (!read) return messages::failure{read.error()};
  written_values values;
  collect_written_values(*document, "", file.parent_path(), values);
  override_written_values(overrides, values);
  return swarm_path_list(read->options, values).collect();
}

}  // namespace starling::deploy
