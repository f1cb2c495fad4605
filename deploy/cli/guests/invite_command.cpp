#include <algorithm>
#include <chrono>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <sstream>
#include <string>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/network/host/bans/ban_text.hpp"
#include "actors/network/host/bans/guest_log_driver.hpp"
#include "actors/network/host/guests/seat.hpp"
#include "actors/network/host/wire/address.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/config/overridden_text.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/fleet/provision/certificate_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/library/state/ticket.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/server/replication_driver.hpp"

namespace starling::deploy {

namespace {

struct invite_arguments {
  std::string file;
  std::string key;
  std::string seat;
  std::size_t hours = 24;
  std::string authority;
};

std::int64_t seconds_now() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::seconds>(now).count();
}

/// The seats that have a ticket, and until when it holds: a line each, beside the inviter's key.
class given_seats {
 public:
  explicit given_seats(const std::string& key) : path_(key + ".invited") {
    const auto text = read_whole(path_);
    std::istringstream lines(text ? *text : std::string());
    std::string seat;
    for (std::int64_t until = 0; lines >> until && std::getline(lines >> std::ws, seat);) {
      until_[seat] = until;
    }
  }
  [[nodiscard]] bool free(const std::string& seat, std::int64_t now) const {
    const auto found = until_.find(seat);
    return found == until_.end() || found->second <= now;
  }
  /// What is wrong, or nothing.
  std::string give(const std::string& seat, std::int64_t until) {
    until_[seat] = until;
    std::string text;
    for (const auto& [name, time] : until_) text += std::to_string(time) + ' ' + name + '\n';
    const auto written = write_whole(path_, text);
    return written ? std::string() : written.error();
  }

 private:
  std::string path_;
  std::map<std::string, std::int64_t> until_;
};

bool may_invite(const host_options& seat, const std::string& name) {
  const auto all = actors::inviters_of(seat);
  return std::ranges::find(all, name) != all.end();
}

/// Adds a certificate that expires with the ticket, if the hosts use TLS. Returns what is wrong, or
/// nothing.
std::string certify_guest(const invite_arguments& a, const std::vector<host_options>& hosts,
                          ticket& out) {
  namespace fs = std::filesystem;
  fs::path folder = a.authority;
  if (folder.empty()) {
    const auto own = fs::weakly_canonical(fs::absolute(a.key)).parent_path();
    folder = own.parent_path();  // as `starling provision` lays it out
    if (!fs::exists(own / "certificate.pem") || !fs::exists(folder / "authority.key.pem")) {
      const bool needs_one = std::ranges::any_of(hosts, [](const auto& host) {
        const auto at = actors::parse_address(host.address);
        return at && actors::needs_tls(*at);
      });
      if (needs_one)
        std::cerr
            << "warning: these hosts require TLS, and this ticket has no certificate for `starling "
               "join`; name the folder that `starling provision` made with --authority\n";
      return {};
    }
  }
  const auto certificate = read_whole(folder / "authority.pem");
  const auto key = read_whole(folder / "authority.key.pem");
  if (!certificate || !key) return certificate ? key.error() : certificate.error();
  const auto at = [](std::int64_t time) {
    return std::chrono::sys_seconds(std::chrono::seconds(time));
  };
  out.authority = *certificate;
  out.tls_key = fresh_tls_key();
  const auto made = host_certificate(out.tls_key,
                                     {.name = "a guest",
                                      .from = at(seconds_now()) - std::chrono::hours(1),
                                      .until = at(out.permission.until)},
                                     {*certificate, *key});
  if (!made) return made.error();
  out.certificate = *made;
  return {};
}

int invite(const invite_arguments& a) {
  const auto text = read_whole(a.file);
  if (!text) return refuse(text.error(), exit_usage);
  const auto variables = collect_overrides();
  if (!variables) return refuse(variables.error());
  const auto file = read_swarm_file(a.file, *variables);
  if (!file) return refuse(file.error());
  const auto sent = overridden_text(*text, a.file, without_local_keys(*variables), file->options);
  if (!sent) return refuse(sent.error());
  if (sent->size() > ticket_file_max) return refuse(a.file + ": longer than 1 MiB", exit_usage);
  const auto seeds = read_key_file(a.key);
  if (!seeds) return refuse("--key: " + seeds.error(), exit_usage);
  const messages::identity self(seeds->signing, seeds->agreement);
  const auto& hosts = file->options.hosts.list;
  const auto own = messages::to_hex(self.id().bytes());
  const auto me = std::ranges::find(hosts, own, &host_options::peer);
  if (me == hosts.end()) return refuse("--key: no host of " + a.file + " has it", exit_usage);

  given_seats given(a.key);
  const auto now = seconds_now();
  const auto fits = [&](const host_options& host) {
    if (!may_invite(host, me->name)) return false;
    return a.seat.empty() ? given.free(host.name, now) : host.name == a.seat;
  };
  const auto seat = std::ranges::find_if(hosts, fits);
  if (seat == hosts.end()) {
    const bool any =
        std::ranges::any_of(hosts, [&](const auto& host) { return may_invite(host, me->name); });
    const std::string why =
        !any ? "it has no host whose peer is \"invited by " + me->name + "\""
        : a.seat.empty()
            ? "each guest slot that " + me->name +
                  " gives away has a ticket (accepted: --seat NAME, for another)"
            : "there is no guest slot '" + a.seat + "' that " + me->name + " gives away";
    return refuse(a.file + ": " + why, exit_usage);
  }
  const auto until = now + static_cast<std::int64_t>(a.hours) * 3600;
  ticket out;
  out.swarm_file = *sent;
  out.seat = seat->name;
  out.seeds = fresh_seeds();
  const messages::identity guest(out.seeds.signing, out.seeds.agreement);
  out.permission = actors::invite(self, {file->options.name, seat->name, guest.id()}, until);
  if (const auto why = certify_guest(a, hosts, out); !why.empty())
    return refuse("--authority: " + why, exit_usage);
  if (const auto why = given.give(seat->name, until); !why.empty()) return refuse(why, exit_failed);
  // Where that cannot be written, the id that is printed below still serves for a ban.
  const auto& bans = file->options.hosts.bans;
  actors::guest_log(bans.empty() ? actors::default_ban_file(a.file) : bans)
      .add(actors::guest_log::event::invited, seat->name, guest.id());
  std::cout << to_word(out) << '\n';
  std::cerr << "for one guest, who takes the slot " << seat->name << " within " << a.hours
            << " hours: starling join TICKET --data FILE\n"
            << "its peer id, for starling ban: " << messages::to_hex(guest.id().bytes()) << '\n';
  return exit_success;
}

}  // namespace

void add_invite(CLI::App& program, int& status) {
  auto* command =
      program.add_subcommand("invite", "Create a ticket that lets a guest join a swarm");
  auto a = std::make_shared<invite_arguments>();
  command->add_option("FILE", a->file, "Swarm file that defines at least one guest slot")
      ->required()
      ->type_name("");
  command->add_option("--key", a->key, "Private key file of the inviting host")
      ->required()
      ->type_name("FILE");
  command
      ->add_option("--seat", a->seat,
                   "Guest slot to assign. Default: the first slot without a valid ticket")
      ->type_name("NAME");
  command->add_option("--hours", a->hours, "Validity period of the ticket, in hours")
      ->check(whole_number(1, 87'600))
      ->capture_default_str()
      ->type_name("N");
  command
      ->add_option("--authority", a->authority,
                   "Folder with `authority.pem` and `authority.key.pem`, which sign the guest's "
                   "TLS certificate. Default: that of `starling provision`, if `--key` is in it")
      ->type_name("DIR");
  command->footer(
      "The ticket is printed as a single string. Keep it secret: it contains a private key, so "
      "anyone who has it can join as the guest.");
  command->callback([a, &status] { status = invite(*a); });
}

void add_approve(CLI::App& program, int& /*status*/) {
  auto* command =
      program.add_subcommand("approve", "Print a signed list of approved standby machines");
  auto a = std::make_shared<invite_arguments>();
  auto words = std::make_shared<std::vector<std::string>>();
  command
      ->add_option("MACHINE", *words,
                   "A machine that the host may copy its swarm to, as `PEER@HOST:PORT`: the peer "
                   "id and the listening address of its `starling standby`")
      ->required()
      ->type_name("");
  command
      ->add_option(
          "--key", a->key,
          "Private key file of the host that will use the list with `starling node --replicate`")
      ->required()
      ->type_name("FILE");
  add_count(*command, "--hours", a->hours, "Validity period of the list, in hours", 1, 87'600);
  command->callback([a, words] {
    std::map<std::string, std::string> machines;
    for (const auto& word : *words) {
      const auto peer = word.substr(0, word.find('@'));
      if (!a_peer_id()(peer).empty() || word.find(':') == std::string::npos)
        throw CLI::ValidationError("'" + word + "' is not PEER@HOST:PORT");
      machines[peer] = word.substr(peer.size() + 1);
    }
    std::cout << approved_list(machines, a->hours, identity_of(seeds_of_key(a->key))) << '\n';
  });
}

}  // namespace starling::deploy
