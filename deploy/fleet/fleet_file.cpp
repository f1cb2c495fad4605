#include "deploy/fleet/fleet_file.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/network/membership/host_lists.hpp"
#include "deploy/config/document.hpp"
#include "deploy/config/overridden_text.hpp"
#include "deploy/config/suggestions/nearest.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/config/value.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling::deploy {
namespace {

using problem = std::optional<config_error>;

const std::vector<std::string> fleet_keys{"swarm", "restarts_max", "restart_after", "silence_max",
                                          "hosts"};
constexpr std::size_t hosts_max = 1000;

bool is_plain_text(std::string_view text) {
  return std::ranges::none_of(
      text, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; });
}

/// Neither an option nor anything that a shell or SSH could take for more than a name.
bool sound_destination(std::string_view text) {
  constexpr std::string_view allowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.:@-";
  return !text.starts_with('-') && text.find_first_not_of(allowed) == text.npos &&
         std::ranges::count(text, '@') <= 1;
}

/// SSH reads its own marks in the names of its files.
bool sound_ssh_path(const std::filesystem::path& path) {
  return path.string().find_first_of("\"\\$%") == std::string::npos;
}

/// What is wrong with a host on its own.
std::string why_unsound(const fleet_host& host) {
  for (const auto* text : {&host.name, &host.directory, &host.starling, &host.metrics}) {
    if (!is_plain_text(*text)) return "a name holds a control character";
  }
  if (host.name.find_first_of("/ ") != std::string::npos || host.name.starts_with('.')) {
    return "name: a folder is to be called like it: no slash, no blank, no dot in front";
  }
  if (host.metrics.ends_with(":0")) return "metrics: a randomly picked port cannot be scraped";
  if (host.certificate.empty() != host.tls_key.empty() ||
      host.certificate.empty() != host.authority.empty()) {
    return "certificate, tls_key and ca go together";
  }
  if (host.here()) {
    const bool ssh = !host.identity.empty() || !host.known_hosts.empty();
    return ssh ? "identity and known_hosts are SSH settings, but no host uses SSH" : "";
  }
  if (!sound_destination(host.at)) return "at: neither `here` nor USER@ADDRESS";
  if (host.identity.empty()) return "identity is missing: SSH asks for no password";
  if (host.known_hosts.empty()) return "known_hosts is missing: no strange machine is trusted";
  for (const auto* path : {&host.identity, &host.known_hosts}) {
    if (!sound_ssh_path(*path)) return path->string() + R"(: SSH reads ", \, $ and % as marks)";
  }
  return "";
}

template <class T>
record_part<fleet_host> choice(std::string name, value<T> how, T fleet_host::*member) {
  auto made = part(std::move(name), std::move(how), member, "");
  made.required = false;
  return made;
}

value<fleet_host> host_value() {
  return record<fleet_host>({part("name", text(64, false), &fleet_host::name, ""),
                             part("at", text(255, false), &fleet_host::at, ""),
                             choice("port", whole<std::size_t>(1, 65'535), &fleet_host::port),
                             choice("identity", path(), &fleet_host::identity),
                             choice("known_hosts", path(), &fleet_host::known_hosts),
                             part("directory", text(4'096, false), &fleet_host::directory, ""),
                             choice("starling", text(4'096, false), &fleet_host::starling),
                             choice("key", path(), &fleet_host::key),
                             choice("certificate", path(), &fleet_host::certificate),
                             choice("tls_key", path(), &fleet_host::tls_key),
                             choice("ca", path(), &fleet_host::authority),
                             choice("metrics", text(255, false), &fleet_host::metrics)},
                            why_unsound);
}

/// `~/` in what is no path of this machine. Over SSH it is the home folder there, where a relative
/// directory begins anyway. Says what is wrong, or nothing.
std::string find_home(fleet_host& host) {
  if (host.here()) {
    auto why = expand_home(host.directory);
    return why.empty() ? expand_home(host.starling) : why;
  }
  if (host.directory.starts_with("~/")) host.directory.erase(0, 2);
  if (host.directory == "~") host.directory = ".";
  const bool others = host.directory.starts_with('~') ||
                      (host.starling.starts_with('~') && !host.starling.starts_with("~/"));
  return others ? "the home folder of another user is not looked up; write the whole path" : "";
}

class fleet_reader {
 public:
  fleet_reader(const std::filesystem::path& path, std::span<const override_value> overrides)
      : path_(path),
        folder_(std::filesystem::absolute(path).parent_path()),
        overrides_(overrides) {}

  messages::result<fleet, config_error> read(const node& document) {
    problem wrong = read_keys(document);
    if (!wrong) wrong = read_swarm(document);
    if (!wrong) wrong = match_hosts();
    if (wrong) return messages::failure{*wrong};
    return with_overrides_stated(std::move(into_), overrides_);
  }

 private:
  [[nodiscard]] config_error error(const node& at, std::string key, std::string message,
                                   std::string accepted = "") const {
    return {path_.string(),     at.line, at.column, std::move(key), std::move(message),
            std::move(accepted)};
  }

  problem read_keys(const node& document) {
    if (document.what != node::kind::map) {
      return error(document, "", describe(document) + " is not a fleet file",
                   "a map with the keys " + listed(fleet_keys));
    }
    for (const node& child : document.children) {
      if (auto wrong = read_key(child)) return wrong;
    }
    if (hosts_.what == node::kind::null)
      return error(document, "hosts", "missing", listed(fleet_keys));
    return std::nullopt;
  }

  problem read_key(const node& given) {
    outcome wrong;
    if (given.key == "swarm") {
      wrong = path().read(given, folder_, into_.swarm_path);
    } else if (given.key == "restarts_max") {
      wrong = whole<std::size_t>(0, 1'000).read(given, folder_, into_.restarts_max);
    } else if (given.key == "restart_after") {
      wrong = duration(std::chrono::milliseconds(1)).read(given, folder_, into_.restart_after);
    } else if (given.key == "silence_max") {
      wrong = duration(std::chrono::seconds(2)).read(given, folder_, into_.silence_max);
    } else if (given.key == "hosts") {
      hosts_ = given;
      wrong = list(host_value(), 1, hosts_max).read(given, folder_, into_.hosts);
    } else {
      return config_error{path_.string(),
                          given.key_line,
                          given.key_column,
                          given.key,
                          "unknown key" + did_you_mean(given.key, fleet_keys),
                          listed(fleet_keys)};
    }
    if (!wrong) return std::nullopt;
    return config_error{path_.string(),           wrong->line,    wrong->column,
                        given.key + wrong->below, wrong->message, wrong->accepted};
  }

  problem read_swarm(const node& document) {
    if (into_.swarm_path.empty()) {
      return error(document, "swarm", "missing", "the name of a swarm file");
    }
    auto file = read_swarm_file(into_.swarm_path, overrides_);
    if (!file) return file.error();
    if (file->options.program.enabled()) {
      return error_at(*file, "program.file",
                      "each site approves a federated program and starts its own host with "
                      "`starling node`");
    }
    if (const auto& asked = file->options.compliance; asked.encrypt || asked.retention_days > 0) {
      return error_at(*file, asked.encrypt ? "compliance.encrypt" : "compliance.retention_days",
                      "a fleet's logs and copies would not be covered; start each host with "
                      "`starling node`");
    }
    into_.swarm = std::move(file->options);
    auto whole_text = read_whole(into_.swarm_path);
    if (!whole_text) return error(document, "swarm", whole_text.error());
    into_.swarm_text = *std::move(whole_text);
    const auto lists = into_.swarm_path.parent_path() / actors::host_lists_file;
    std::error_code unknown;
    if (std::filesystem::exists(lists, unknown)) into_.host_lists = lists;
    return std::nullopt;
  }

  /// One entry for each host of hosts.list, and no other.
  problem match_hosts() {
    const auto& listed_hosts = into_.swarm.hosts.list;
    std::vector<std::string> names;
    for (const auto& one : listed_hosts) names.push_back(one.name);
    for (std::size_t i = 0; i < into_.hosts.size(); ++i) {
      fleet_host& host = into_.hosts[i];
      const std::string key = "hosts[" + std::to_string(i) + "].name";
      if (std::ranges::find(names, host.name) == names.end()) {
        return error(hosts_.children[i], key,
                     "no host '" + host.name + "' in hosts.list of " + into_.swarm_path.string(),
                     listed(names));
      }
      const auto before = into_.hosts.begin() + static_cast<std::ptrdiff_t>(i);
      if (std::ranges::find(into_.hosts.begin(), before, host.name, &fleet_host::name) != before) {
        return error(hosts_.children[i], key, '\'' + host.name + "' is given twice");
      }
      if (auto why = find_home(host); !why.empty()) {
        return error(hosts_.children[i], "hosts[" + std::to_string(i) + ']', why);
      }
      if (host.here()) host.directory = (folder_ / host.directory).lexically_normal().string();
      if (host.starling.empty() && !host.here()) host.starling = "starling";
    }
    for (const auto& name : names) {
      if (std::ranges::find(into_.hosts, name, &fleet_host::name) == into_.hosts.end()) {
        return error(hosts_, "hosts", '\'' + name + "' of hosts.list is missing");
      }
    }
    return std::nullopt;
  }

  std::filesystem::path path_;
  std::filesystem::path folder_;
  std::span<const override_value> overrides_;
  fleet into_;
  node hosts_;
};

}  // namespace

messages::result<fleet, config_error> with_overrides_stated(
    fleet f, std::span<const override_value> overrides) {
  if (overrides.empty()) return f;
  auto text = overridden_text(f.swarm_text, f.swarm_path, overrides, f.swarm);
  if (!text) return messages::failure{text.error()};
  auto again = read_swarm_text(*text, f.swarm_path, absolute(f.swarm_path).parent_path());
  if (!again) return messages::failure{again.error()};
  f.swarm_text = *std::move(text);
  f.swarm = std::move(again->options);
  return f;
}

messages::result<fleet, config_error> read_fleet_text(std::string_view text,
                                                      const std::filesystem::path& path) {
  auto document = parse_document(text, path.string());
  if (!document) return messages::failure{document.error()};
  return fleet_reader(path, {}).read(*document);
}

messages::result<fleet, config_error> read_fleet_file(const std::filesystem::path& path,
                                                      std::span<const override_value> overrides) {
  auto document = parse_document_file(path, "a fleet file");
  if (!document) return messages::failure{document.error()};
  return fleet_reader(path, overrides).read(*document);
}

std::string to_yaml(const fleet& f, const std::filesystem::path& folder) {
  const auto near = [&folder](const std::filesystem::path& file) {
    const auto from_here = file.lexically_relative(folder);
    const bool below = !from_here.empty() && *from_here.begin() != "..";
    return (below ? from_here : file).string();
  };
  const auto time = duration(std::chrono::microseconds(1)).write;
  std::string text = "swarm: " + quoted(near(f.swarm_path)) +
                     "\nrestarts_max: " + std::to_string(f.restarts_max) +
                     "\nrestart_after: " + time(f.restart_after) +
                     "\nsilence_max: " + time(f.silence_max) + "\nhosts:\n";
  for (const auto& host : f.hosts) {
    text += "  - name: " + quoted(host.name) + '\n';
    const auto line = [&text](const char* key, const std::string& held) {
      if (!held.empty()) text += std::string("    ") + key + ": " + quoted(held) + '\n';
    };
    line("at", host.at);
    if (!host.here()) text += "    port: " + std::to_string(host.port) + '\n';
    line("identity", near(host.identity));
    line("known_hosts", near(host.known_hosts));
    line("directory", host.directory);
    line("starling", host.starling);
    line("key", near(host.key));
    line("certificate", near(host.certificate));
    line("tls_key", near(host.tls_key));
    line("ca", near(host.authority));
    line("metrics", host.metrics);
  }
  return text;
}

}  // namespace starling::deploy
