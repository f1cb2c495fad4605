#include <malloc.h>
#include <thread>

#include "actors/metrics/metric_text_driver.hpp"
#include "deploy/cli/federation/federation_commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/federation/client/confirmation_driver.hpp"
#include "deploy/server/federation/client/membership_driver.hpp"
#include "deploy/server/federation/hub/hub_driver.hpp"
#include "deploy/server/federation/pages/controls.hpp"
#include "deploy/server/jobs/job_api_driver.hpp"
#include "deploy/server/live/live_site_driver.hpp"

namespace starling::deploy::federation {

namespace {

struct hub_arguments {
  std::string folder, address, other_folder, ca, name, peer, ticket;
  std::string role = "site";
  std::size_t days = 14;
  std::optional<double> retention_days;
};

std::chrono::sys_seconds seconds_now() {
  return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
}

/// Returns on a signal, or when the certificate is due for renewal.
void serve_with_certificate(const member& self, const std::string& address) {
  const auto expires = renew_certificate(self, seconds_now());
  const auto token = read_passphrase(self.folder / "token");
  if (!token) throw std::invalid_argument(token.error());
  live_site server({address, *token, self.folder / "tls.pem", self.folder / "tls.key"});
  job_api jobs(self.folder, [&](messages::identity_seeds seeds) {
    return std::make_unique<actors::job_service>(actors::job_service_options{
        .directory = self.folder, .seeds = std::move(seeds), .log = log_line});
  });
  require(jobs.service() != nullptr,
          "another server runs the job queue in " + self.folder.string());
  hub runs(self, log_line_of_run, [&](const std::string& peer) {
    jobs.service()->ban(peer, "removed from the federation");
  });
  auto routes = jobs.routes();
  std::ranges::move(runs.routes(), std::back_inserter(routes));
  const auto expiry = actors::metric_text("starling_host_certificate_expiry_timestamp_seconds",
                                          "When the certificate expires.",
                                          static_cast<double>(expires.time_since_epoch().count()));
  server.open({routes, [&] { return jobs.overview(); },
               [&] { return jobs.metrics() + runs.metrics() + expiry; },
               [&] { runs.check_ready(); }, [&](auto& parts) { runs.add_parts(parts); },
               workspace_script("api/v1/federation/page"), token_in(self, "metrics.token")});
  log_line("page at " + self.url + ", with the token in " + (self.folder / "token").string());
  work_has_begun();
  const auto is_due = [&] {
    const auto left = expires - seconds_now();
    return left <= std::chrono::days(15) || (left <= std::chrono::days(30) && runs.is_idle());
  };
  for (; !asked_to_end() && !is_due(); std::this_thread::sleep_for(std::chrono::milliseconds(250)))
    runs.tick();
  runs.stop();
  jobs.stop();
  server.close();
}

void serve_hub(const hub_arguments& a) {
  const auto self = member::open(a.folder, {"hub"});
  const auto lock = lock_file(self.folder / "serve.lock", false);
  auto address = self.url.substr(self.url.rfind('/') + 1);
  if (!transports::names_loopback(address))
    address = (address.starts_with('[') ? "[::]" : "0.0.0.0") + address.substr(address.rfind(':'));
  if (!a.address.empty()) write_file(self.folder / "listen", a.address);  // for `federation unit`
  if (a.address.empty()) fs::remove(self.folder / "listen");
  if (a.retention_days) {
    require(*a.retention_days >= 0 && *a.retention_days <= 36'500,
            "--retention-days must be 0 to 36500");
    write_file(self.folder / "hub.json", as_text({{"retention_days", *a.retention_days}}));
  }
  prepare_to_serve(self);
  if (const auto days = read_json(self.folder / "hub.json").value("retention_days", json(0));
      days > 0)
    log_line("runs are deleted " + days.dump() + " days after their end");
  while (!asked_to_end()) serve_with_certificate(self, a.address.empty() ? address : a.address);
}

void join_federation(const hub_arguments& a) {
  const auto self = join(a.ticket, a.folder);
  if (self.stored_roster().version == 0) {
    print(
        "Give this to the federation's authority, by a way that does not pass the hub:\n  starling "
        "federation admit AUTHORITY_DIR " +
        self.name + ' ' + id_of(*self.key) + " --role " + self.role + '\n');
  } else {
    print(self.name + " has joined as a " + self.role + ", with the key " + id_of(*self.key) +
          '\n');
  }
  if (self.role == "site")
    print("Name your data in " + (self.folder / "site.yaml").string() +
          ", then run: starling site serve " + a.folder + '\n');
}

void add_roster_commands(CLI::App& group) {
  using arguments = hub_arguments;
  const auto authority = [](const arguments& a) {
    return member::open(a.folder, {"hub", "authority"});
  };
  subcommand<arguments> invites(
      group, "invite", "Print a ticket with which one member can join", [=](const arguments& a) {
        print(invite(authority(a), a.name, a.role, std::chrono::days(a.days)) + '\n');
      });
  subcommand<arguments> joins(group, "join", "Create a member's key and folder, using a ticket",
                              join_federation);
  joins.option("TICKET", &arguments::ticket, "A file from `starling federation invite`");
  joins.option("DIR", &arguments::folder, "The member's folder");
  subcommand<arguments> admits(
      group, "admit",
      "Add a member's key to the roster, if the hub does not hold the authority's key",
      [=](const arguments& a) {
        const auto now = milliseconds_since_1970();
        change_roster(authority(a), [&](roster& next) {
          next.admit(a.name, {a.peer, a.role, now}, now);
        });
        print(a.name + " is admitted\n" + unless_hub_confirms(authority(a)));
      });
  subcommand<arguments> removes(
      group, "remove", "Remove a member, and end its runs", [=](const arguments& a) {
        change_roster(authority(a),
                      [&](roster& next) { next.remove(a.name, milliseconds_since_1970()); });
        print(a.name + " is removed\n" + unless_hub_confirms(authority(a)));
      });
  for (auto* one : {&invites, &admits, &removes}) {
    one->option("DIR", &arguments::folder, "The folder with the authority's key");
    one->option("NAME", &arguments::name, "The member's name");
    if (one != &removes)
      one->option("--role", &arguments::role, "The member's role. Default: `site`", "WORD")
          ->check(one_word_of({"site", "researcher"}));
  }
  admits.option("PEER", &arguments::peer, "The key that `join` has printed")->check(a_peer_id());
  add_count(invites.app, "--days", invites.arguments->days, "Days until the ticket expires", 1,
            365);
}

}  // namespace

std::string token_in(const member& self, const char* file) {
  if (!fs::exists(self.folder / file))
    write_file(self.folder / file, fresh_id() + fresh_id() + '\n');
  const auto token = read_passphrase(self.folder / file);
  if (!token) throw std::invalid_argument(token.error());
  return *token;
}

void prepare_to_serve(const member& self) {
  use_folder_environment(self);
  set_log_context("", self.name, 0);
  heed_end_signals();
  transports::raise_open_files_limit();
  // Or the pages of each relayed frame are given back, and faulted in again.
  ::mallopt(M_MMAP_THRESHOLD, 4 << 20);
  ::mallopt(M_TRIM_THRESHOLD, 16 << 20);
}

void add_hub_commands(CLI::App& group) {
  using arguments = hub_arguments;
  subcommand<arguments> init(
      group, "init", "Create a federation and its hub's folder", [](const arguments& a) {
        init_hub(a.folder, a.address, a.other_folder, a.ca);
        print("Start the hub with: starling federation serve " + a.folder + '\n');
      });
  subcommand<arguments> serve(group, "serve", "Run the hub", serve_hub);
  subcommand<arguments> backup(
      group, "backup", "Copy the hub's state, also while it runs",
      [](const arguments& a) { back_up(member::open(a.folder, {"hub"}), a.other_folder); });
  subcommand<arguments> moves(
      group, "move", "Give the hub another address, and print the notice for its members",
      [](const arguments& a) { print(move_hub(a.folder, a.address, a.ca) + '\n'); });
  subcommand<arguments> follows(
      group, "follow", "Point a member's folder at the address in the hub's notice",
      [](const arguments& a) {
        const auto self = follow_hub(a.ticket, a.folder);
        print(self.name + " now dials " + self.url +
              (self.role == "site" ? "; restart `starling site serve`\n" : "\n"));
      });
  follows.option("NOTICE", &arguments::ticket, "A file from `starling federation move`");
  follows.option("DIR", &arguments::folder, "The member's folder");
  for (auto* one : {&init, &serve, &backup, &moves})
    one->option("DIR", &arguments::folder, "The hub's folder");
  init.option("--address", &arguments::address, "The address that members dial", "HOST:PORT")
      ->required();
  init.option("--authority", &arguments::other_folder,
              "Put the authority's key into this folder, to keep it away from the hub", "DIR");
  init.option(
      "--ca", &arguments::ca,
      "The CA (PEM) of a proxy that ends TLS before the hub, or `system`. Default: the hub's own",
      "FILE");
  moves.option("--address", &arguments::address, "The address that members dial", "HOST:PORT")
      ->required();
  moves.option("--ca", &arguments::ca, "As for `init`. Default: as before", "FILE");
  serve.option("--listen", &arguments::address,
               "Address to listen on. Default: the port of `init --address`", "HOST:PORT");
  serve.option("--retention-days", &arguments::retention_days,
               "Delete runs so many days after their end; 0: never. Default: as at the last start, "
               "at first 0",
               "DAYS");
  add_log_flag(serve.app);
  backup.option("COPY", &arguments::other_folder, "A new folder, which can be served as it is");
  add_unit_command(group, "hub");
  add_roster_commands(group);
}

}  // namespace starling::deploy::federation
