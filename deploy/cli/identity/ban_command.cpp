#include <algorithm>
#include <filesystem>
#include <iostream>
#include <memory>
#include <string>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/network/host/bans/ban_list_driver.hpp"
#include "actors/network/host/bans/guest_log_driver.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/config/document.hpp"
#include "deploy/config/swarm_file.hpp"

namespace starling::deploy {

namespace {

struct ban_arguments {
  std::string file;
  std::string who;
  std::string bans;
  std::string reason = "by hand";
  bool lift = false;
};

/// The peer of a host, by name; of a seat, the last guest who took it or else was invited to it; or
/// one by its id.
messages::result<messages::peer_id, std::string> peer_of(const ban_arguments& a,
                                                         const swarm_options& options,
                                                         const std::filesystem::path& list) {
  const auto& hosts = options.hosts.list;
  const auto named = std::ranges::find(hosts, a.who, &host_options::name);
  if (named != hosts.end() && named->is_seat()) {
    using event = actors::guest_log::event;
    for (const auto what : {event::joined, event::invited}) {
      if (const auto guest = actors::guest_log(list).last(what, a.who)) return *guest;
    }
    return messages::failure{"no guest is known here to have taken the slot " + a.who +
                             " (accepted: the peer id that `starling invite` printed)"};
  }
  const auto& digits = named == hosts.end() ? a.who : named->peer;
  if (const auto id = messages::octets_from_hex<messages::peer_id>(digits)) return *id;
  if (named != hosts.end()) {
    return messages::failure{a.file + " has no peer id for " + a.who +
                             " (accepted: the swarm.yaml in a host's folder)"};
  }
  return messages::failure{"no host '" + a.who + "' in " + a.file +
                           " (accepted: a host's name, or a peer id of 64 hexadecimal digits)"};
}

/// Returns how many entries were removed: a seat may have several banned guests.
std::size_t lift_bans(actors::ban_list& bans, const std::string& who,
                      const messages::peer_id& peer) {
  std::size_t lifted = 0;
  for (const auto& [banned, reason] : bans.all()) {
    if ((banned == peer || reason.starts_with(who + ": ")) && bans.remove(banned)) ++lifted;
  }
  return lifted;
}

void confirm_ban(const ban_arguments& a, const messages::peer_id& peer,
                 const std::filesystem::path& list) {
  const auto id = messages::to_hex(peer.bytes());
  std::cout << a.who << (a.who == id ? "" : " (peer " + id + ')')
            << (a.lift ? " is no longer banned in " : " is banned in ") << list.string() << ".\n"
            << "This holds within a second for hosts that read that file, and for no others: run "
               "this command on each.\n";
}

int ban(const ban_arguments& a) {
  const auto file = read_command_swarm(a.file);
  if (!file) return refuse(file.error());
  std::filesystem::path list = a.bans.empty() ? file->options.hosts.bans.string() : a.bans;
  if (list.empty() && a.file == standard_input) {
    return refuse(a.file + ": hosts.bans names no file (accepted: --bans FILE)", exit_usage);
  }
  if (list.empty()) list = actors::default_ban_file(a.file);
  actors::ban_list bans(list);
  if (const auto problem = bans.read(); !problem.empty()) return refuse(problem, exit_usage);
  if (a.who.empty()) {
    std::cout << actors::to_text(bans.all());
    return exit_success;
  }
  const auto peer = peer_of(a, file->options, list);
  if (!peer) return refuse(peer.error(), exit_usage);
  if (a.lift && lift_bans(bans, a.who, *peer) == 0) {
    return refuse(a.who + " is not banned", exit_failed);
  }
  const auto problem = a.lift ? "" : bans.add(*peer, a.who + ": " + a.reason);
  if (!problem.empty()) return refuse(problem, exit_failed);
  confirm_ban(a, *peer, list);
  return exit_success;
}

}  // namespace

void add_ban(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("ban", "Ban a host from a swarm, or lift a ban");
  auto a = std::make_shared<ban_arguments>();
  command->add_option("FILE", a->file, "Swarm file")->required()->type_name("");
  command
      ->add_option("HOST", a->who,
                   "Host name from the swarm file, name of a guest slot (to ban its guest), or "
                   "peer id. If omitted, the banned hosts are listed")
      ->type_name("");
  command
      ->add_option("--bans", a->bans,
                   "Ban file. Default: the value of `hosts.bans` if set, otherwise `swarm.bans` "
                   "next to `swarm.yaml`")
      ->type_name("FILE");
  command->add_option("--reason", a->reason, "Reason to record in the ban file")
      ->capture_default_str()
      ->type_name("TEXT");
  command->add_flag("--lift", a->lift, "Lift the ban");
  command->footer(
      "Running hosts read the ban file every second. A banned host is disconnected and cannot "
      "reconnect with the same key.");
  command->callback([a, &status] { status = ban(*a); });
}

}  // namespace starling::deploy
