#include <algorithm>
#include <chrono>
#include <format>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/system/pending_file_driver.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/script_flags.hpp"
#include "deploy/cli/inputs/swarm_paths.hpp"
#include "deploy/config/document.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/fleet/provision/host_files.hpp"
#include "deploy/fleet/provision/hosts_text.hpp"
#include "deploy/fleet/provision/provision_driver.hpp"
#include "deploy/fleet/provision/shipped_code.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "deploy/report/run_directory.hpp"
#include "messages/text/utc_time.hpp"

namespace starling::deploy {

namespace {

struct provision_arguments {
  std::string file;
  std::string output = "hosts";
  std::optional<std::string> added;
  std::vector<std::string> removed;
  std::vector<std::string> requests;
  std::string address;
  std::size_t nodes = 1;
  std::size_t days = 365;
  bool tls = false;
  bool renew = false;
  bool archive = false;
  bool force = false;
  bool danger_force_removal = false;
  code_choice code{};
  std::vector<override_value> variables{};
};

using read_fleet = messages::result<fleet, std::string>;

read_fleet unreadable(const config_error& error) {
  return messages::failure{to_string(error)};
}

/// A fleet file names its swarm file; in a swarm file `swarm` is a section.
bool is_fleet_file(const node& document) {
  const auto is = [&document](const char* key, node::kind what) {
    return std::ranges::any_of(document.children, [&](const node& child) {
      return child.key == key && child.what == what;
    });
  };
  return is("hosts", node::kind::sequence) || is("swarm", node::kind::scalar);
}

read_fleet with_swarm_text(fleet f, std::string text, const provision_arguments& a) {
  f.swarm_text = std::move(text);
  auto again = read_swarm_text(f.swarm_text, a.file, f.swarm_path.parent_path(), a.variables);
  if (!again) return unreadable(again.error());
  f.swarm = std::move(again->options);
  return f;
}

/// The file of a federated program need not have swarm.nodes.
std::size_t nodes_in_all(const swarm_options& swarm) {
  if (!swarm.program.enabled()) return swarm.nodes;
  std::size_t nodes = 0;
  for (const auto& host : swarm.hosts.list) nodes += host.nodes;
  return nodes;
}

/// Only the final text has to be a valid swarm file: a relay and its leaves go in any order.
read_fleet with_removed(fleet f, const provision_arguments& a) {
  auto hosts = f.swarm.hosts.list;
  auto nodes = nodes_in_all(f.swarm);
  auto text = f.swarm_text;
  for (const auto& name : a.removed) {
    const auto host = std::ranges::find(hosts, name, &host_options::name);
    if (host == hosts.end()) {
      return messages::failure{"--remove: " + a.file + " has no host '" + name + "'"};
    }
    if (hosts.size() == 1) return messages::failure{"--remove: " + name + " is the last host"};
    nodes -= std::min(nodes, host->nodes);
    auto rest = without_host(text, a.file, static_cast<std::size_t>(host - hosts.begin()), nodes);
    if (!rest) return unreadable(rest.error());
    text = *std::move(rest);
    hosts.erase(host);
  }
  return with_swarm_text(std::move(f), std::move(text), a);
}

read_fleet with_added(fleet f, const provision_arguments& a) {
  const auto& hosts = f.swarm.hosts.list;
  if (std::ranges::find(hosts, *a.added, &host_options::name) != hosts.end()) {
    return messages::failure{"--add: " + a.file + " has a host '" + *a.added + "' already"};
  }
  host_options one{*a.added, a.address, a.nodes};
  auto text = with_host(f.swarm_text, a.file, one, nodes_in_all(f.swarm) + a.nodes);
  if (!text) return unreadable(text.error());
  return with_swarm_text(std::move(f), *std::move(text), a);
}

/// The hosts of a swarm file, of which nothing more is known than that. The text is the user's,
/// without the variables.
read_fleet fleet_of_swarm(const provision_arguments& a) {
  auto file = read_swarm_file(a.file, a.variables);
  if (!file) return unreadable(file.error());
  fleet f;
  f.swarm_path = a.file;
  f.swarm = std::move(file->options);
  if (f.swarm.hosts.list.empty()) {
    return messages::failure{a.file +
                             ": hosts.list: there are no hosts; starling run takes it all"};
  }
  auto text = read_whole(a.file);
  if (!text) return messages::failure{text.error()};
  f.swarm_text = *std::move(text);
  if (a.added) {
    auto more = with_added(std::move(f), a);
    if (!more) return more;
    f = *std::move(more);
  }
  if (!a.removed.empty()) {
    auto fewer = with_removed(std::move(f), a);
    if (!fewer) return fewer;
    f = *std::move(fewer);
  }
  for (const auto& host : f.swarm.hosts.list) {
    f.hosts.push_back({.name = host.name, .at = std::string(at_home), .directory = "."});
  }
  return f;
}

read_fleet fleet_of_file(const provision_arguments& a) {
  auto file = read_fleet_file(a.file, a.variables);
  if (!file) return unreadable(file.error());
  return *std::move(file);
}

/// Why --add and --remove cannot change the file; empty if they can.
std::string why_not_editable(const provision_arguments& a) {
  for (const auto& one : a.variables) {
    if (one.key == "hosts.list" || one.key == "swarm.nodes") {
      return std::format("it changes {} in {}, which {} overrides\nhint: unset that variable",
                         one.key, a.file, one.origin);
    }
  }
  return unwritable_file(a.file);
}

/// The output's own swarm file has got the change already, with the peer ids.
bool is_output_copy(const provision_arguments& a) {
  std::error_code missing;
  return equivalent(std::filesystem::path(a.output) / "swarm.yaml", a.file, missing);
}

std::string needed(const provisioned_host& host) {
  if (host.first) return "the folder";
  std::string all;
  for (const auto& name : host.changed) all += (all.empty() ? "" : ", ") + name;
  return all.empty() ? "nothing" : all;
}

/// Files that the swarm file names by path, and that no folder has.
void tell_places(const swarm_options& options, bool has_code) {
  constexpr auto not_copied =
      ": not copied. A host that uses it needs it where its swarm.yaml says.\n";
  for (const key& one : keys()) {
    if (!one.is_place() || !one.belongs(options)) continue;
    const auto held = one.write(options).value_or("");
    if (held.empty() || held == "\"\"" || held == "[]") continue;
    const auto use = use_of_path_key(one.path);
    if (one.path.starts_with("data.")) {
      std::cout << one.path
                << ": each host needs its data where its swarm.yaml says; a relative path"
                << " begins there.\n";
    } else if (use != path_use::not_read && use != path_use::if_present &&
               one.path != "program.file" && one.path != "privacy.ledger" &&
               (one.path != "script.file" || !has_code)) {
      std::cout << one.path << not_copied;
    }
  }
  const auto has_key = [](const auto& agent) { return !agent.public_key.empty(); };
  if (std::ranges::any_of(options.radio.agents, has_key)) {
    std::cout << "radio.agents.public_key" << not_copied;
  }
}

/// If any host has sent a request: whose keys are where.
void print_key_origins(const std::vector<provisioned_host>& hosts) {
  std::string requested;
  std::string central;
  for (const auto& host : hosts) {
    if (!host.fingerprint.empty()) {
      requested += "  " + host.name + "\n    peer id      " + host.peer + "\n    fingerprint  " +
                   host.fingerprint + '\n';
    } else if (!host.lacks_key || host.until) {
      central.append(central.empty() ? "" : ", ").append(host.name);
      if (host.lacks_key) central += " (TLS key only)";
    }
  }
  if (requested.empty()) return;
  std::cout << "These hosts keep their own keys. Confirm each fingerprint by another channel:\n"
            << requested
            << (central.empty() ? "No host's private key was created on this machine."
                                : "Keys created on this machine, which can act as these hosts: ")
            << central << "\nA site with its own keys puts the files of its folder next to them.\n";
}

void print_new_list(const actors::host_list& list, const provision_arguments& a) {
  const std::filesystem::path output = a.output;
  std::cout << "List " << list.number << " of the hosts is in "
            << (output / actors::host_lists_file).string() << ", signed with "
            << (output / organiser_key_name).string() << ", which stays here.\n";
  if (list.number == 1) return;
  std::cout << "Running hosts take it up once their folders have the new swarm.yaml and "
            << actors::host_lists_file << ".\n";
  if (list.forced) {
    std::cout << "The list is forced: if the removed hosts still run, there are two swarms.\n";
  } else if (!a.removed.empty()) {
    std::cout << "A majority of the earlier list needs both files; removed hosts count too.\n"
              << "Copy them from " << output.string() << " to a removed host, and it ends.\n";
  }
  for (const auto& name : a.removed) {
    std::error_code unknown;
    if (!std::filesystem::exists(output / name, unknown)) continue;
    std::cout << name << " is removed. Its folder " << (output / name).string()
              << " is kept, with any keys; delete it unless the host may return.\n";
  }
}

void tell(const fleet& f, const provision_arguments& a, const provision_wishes& wishes,
          const std::vector<provisioned_host>& hosts,
          const std::optional<actors::host_list>& new_list) {
  constexpr auto soon = std::chrono::days(30);
  std::vector<std::vector<std::string>> rows{
      {"host", "folder", "certificate until", "files to copy"}};
  bool ends_soon = false;
  for (const auto& host : hosts) {
    rows.push_back({host.name, host.folder.string(),
                    host.until ? messages::format_utc_date(*host.until) : "none", needed(host)});
    ends_soon = ends_soon || (host.until && *host.until < wishes.now + soon);
  }
  std::cout << text_table(rows) << '\n';
  print_key_origins(hosts);
  for (const auto& host : hosts) {
    if (!host.lacks_key) continue;
    std::cout << host.name << " has a peer id already: its key belongs into "
              << host.folder.string() << " as node.key.\n";
  }
  for (const auto& host : f.swarm.hosts.list) {
    if (host.is_seat()) {
      std::cout << host.name << " is a slot and has no folder: its guest needs a ticket from"
                << " `starling invite swarm.yaml --key node.key`, run in the inviter's folder.\n";
    } else if (host.address.empty()) {
      std::cout << host.name << " has no address: start.sh needs --listen HOST:PORT.\n";
    }
  }
  std::cout << "The swarm file with the peer ids is " << (wishes.output / "swarm.yaml").string()
            << "; each folder has a copy.\n";
  for (const auto& one : a.variables)
    std::cout << "It has " << one.key << " from " << one.origin << ".\n";
  if (new_list) print_new_list(*new_list, a);
  tell_places(f.swarm, !f.code.empty());
  if (f.swarm.checkpoint.every > 0 && !f.swarm.checkpoint.path.empty()) {
    std::cout
        << "checkpoint.path is not used: each host writes the file `checkpoint` in its folder."
        << " For another place, pass --set checkpoint.path=FILE to its start.sh.\n";
  }
  if (ends_soon) std::cout << "Certificates end soon: --renew makes new ones.\n";
  if (hosts.front().until) {
    std::cout << "Who has " << (wishes.output / "authority.key.pem").string()
              << " can let hosts in: it stays here.\n";
  }
  std::cout << (wishes.fleet
                    ? "To start them: starling up " + (wishes.output / "fleet.yaml").string()
                    : std::string("To start a host: copy its folder there, and run its start.sh."))
            << '\n'
            << std::flush;
}

int provision_hosts(const provision_arguments& a) {
  if (a.file == standard_input)
    return refuse("provision cannot read the swarm file from standard input");
  const auto document = parse_document_file(a.file, "a swarm file or a fleet file");
  if (!document) return refuse(document.error());
  provision_wishes wishes{a.output, a.tls, a.renew, a.force, a.archive};
  wishes.valid_for = std::chrono::days(a.days);
  wishes.now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  wishes.requests.assign(a.requests.begin(), a.requests.end());
  wishes.on_remark = log_line;
  wishes.danger_force_removal = a.danger_force_removal;
  std::optional<actors::host_list> new_list;
  wishes.on_new_list = [&new_list](const actors::host_list& list) { new_list = list; };
  wishes.fleet = is_fleet_file(*document);
  if (wishes.fleet && a.added) {
    return refuse("--add takes a swarm file; of a fleet, write the host into both files");
  }
  if (wishes.fleet && !a.removed.empty()) {
    return refuse("--remove takes a swarm file; of a fleet, delete the host from both files");
  }
  const bool edits_file = a.added || !a.removed.empty();
  if (const auto why = edits_file ? why_not_editable(a) : ""; !why.empty()) {
    return refuse((a.added ? "--add: " : "--remove: ") + why);
  }
  if (a.added && std::ranges::find(a.removed, *a.added) != a.removed.end()) {
    return refuse("--add and --remove both name '" + *a.added + "'");
  }
  const auto read = wishes.fleet ? fleet_of_file(a) : fleet_of_swarm(a);
  if (!read) return refuse(read.error());
  const auto stated = with_overrides_stated(*read, a.variables);
  if (!stated) return refuse(stated.error());
  const auto shipped = with_code(*stated, a.code);
  if (!shipped) return refuse(shipped.error());
  const auto made = provision(*shipped, wishes);
  if (!made) {
    refuse(made.error().why);
    return made.error().in_file ? exit_usage : exit_failed;
  }
  if (edits_file && !is_output_copy(a)) {
    const auto problem = actors::pending_file(a.file).replace_with(read->swarm_text);
    if (!problem.empty()) {
      refuse(problem);
      return exit_failed;
    }
  }
  tell(*shipped, a, wishes, *made, new_list);
  return std::cout ? exit_success : exit_failed;
}

int provision_with_environment(provision_arguments a) {
  auto variables = collect_overrides();
  if (!variables) return refuse(variables.error());
  a.variables = *std::move(variables);
  return provision_hosts(a);
}

}  // namespace

void add_provision(CLI::App& program, int& status) {
  auto* command = program.add_subcommand(
      "provision", "Create keys, certificates and a start script for each host");
  auto a = std::make_shared<provision_arguments>();
  command->add_option("FILE", a->file, "Swarm file with `hosts.list`, or a fleet file")
      ->required()
      ->type_name("");
  command->add_option("-o,--output", a->output, "Output folder, which gets one subfolder per host")
      ->capture_default_str()
      ->type_name("DIR");
  command
      ->add_option("--request", a->requests,
                   "Certificate requests from `starling request`. Their hosts keep their own keys, "
                   "and none are created for them, now or in later calls")
      ->type_name("FILE");
  command
      ->add_option("--script", a->code.script,
                   "Train with this Python script. Each host gets it, and what it imports from its "
                   "folder. Default: `script.file`, if it is beside the swarm file")
      ->type_name("FILE");
  add_launch_flags(*command, a->code.module, a->code.arguments);
  add_include_flag(*command, a->code.includes);
  command->add_flag("--archive", a->archive,
                    "Also write each host's folder as a `.tar.gz` archive");
  command->add_flag("--tls", a->tls,
                    "Create certificates even if they are not required, for example when all hosts "
                    "are on this machine");
  command->add_option("--days", a->days, "Validity period of new certificates, in days")
      ->check(whole_number(1, 3650))
      ->capture_default_str()
      ->type_name("N");
  command->add_flag(
      "--renew", a->renew,
      "Issue new certificates before the old ones expire. Keys and peer ids do not change");
  auto* added =
      command->add_option("--add", a->added, "Add a host with this name to the swarm file")
          ->type_name("NAME");
  auto* address = command
                      ->add_option("--address", a->address,
                                   "Address at which the other hosts reach the added host")
                      ->type_name("HOST:PORT")
                      ->needs(added);
  command->add_option("--nodes", a->nodes, "Number of nodes on the added host")
      ->check(whole_number(0, 10'000'000))
      ->capture_default_str()
      ->type_name("N")
      ->needs(added);
  added->needs(address);
  command
      ->add_option("--remove", a->removed,
                   "Remove the host with this name from the swarm file; repeat it for several. Its "
                   "folder and keys are kept")
      ->allow_extra_args(false)
      ->type_name("NAME");
  auto* force = command->add_flag(
      "--force", a->force,
      "Regenerate all keys, including the CA key and the organiser's, and begin again with list 1 "
      "of the hosts. The old keys of every host stop working, except "
      "those of hosts that sent a request, which get new certificates");
  command
      ->add_flag("--danger-force-removal", a->danger_force_removal,
                 "Let a removal or a new key take effect without a majority of the earlier hosts, "
                 "when that majority is lost for good. If those hosts still run, there are two "
                 "swarms")
      ->excludes(force);
  command->footer(
      "Existing files are kept. Running the command again creates only what is missing, for "
      "example for a host that was added or whose address changed.");
  command->callback([a, &status] { status = provision_with_environment(*a); });
}

}  // namespace starling::deploy
