// A hub or a site as a service, which does not inherit the shell's environment.
#include <sys/stat.h>
#include <unistd.h>
#include <sstream>

#include "deploy/cli/federation/federation_commands.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/fleet/schedulers/manifests.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"
#include "messages/text/listed.hpp"

namespace starling::deploy::federation {

namespace {

struct unit_arguments {
  std::string folder, image, listen;
};

std::map<std::string, std::string> folder_environment(const member& self) {
  const auto file = self.folder / "environment";
  std::map<std::string, std::string> variables;
  std::istringstream lines(fs::exists(file) ? read_file(file) : "");
  std::size_t number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    if (line.ends_with('\r')) line.pop_back();
    if (line.empty() || line.starts_with('#')) continue;
    const auto equals = line.find_first_of("= \t");
    require(equals != 0 && equals != std::string::npos && line[equals] == '=',
            file.string() + ':' + std::to_string(number) + ": expected NAME=VALUE, without quotes");
    variables[line.substr(0, equals)] = line.substr(equals + 1);
  }
  return variables;
}

/// Those of proxies and of PostgreSQL.
void keep_shell_environment(const member& self) {
  const auto file = self.folder / "environment";
  const auto known = folder_environment(self);
  auto text =
      fs::exists(file) ? read_file(file) + '\n' : "# For the service: NAME=VALUE, without quotes\n";
  names added;
  for (char** entry = ::environ; *entry != nullptr; ++entry) {
    const std::string line = *entry;
    const auto name = line.substr(0, line.find('='));
    const bool is_needed =
        name.starts_with("PG") ||
        std::ranges::count(names{"https_proxy", "HTTPS_PROXY", "no_proxy", "NO_PROXY"}, name) > 0;
    if (!is_needed || known.contains(name) || line.find('\n') != std::string::npos) continue;
    text += line + '\n';
    added.push_back(name);
  }
  if (added.empty()) return;
  write_file(file, text);
  log_line("the service takes " + messages::listed(added) + " from " + file.string());
}

void print_unit(const std::string& role, const unit_arguments& a) {
  const auto self = member::open(a.folder, {role});
  const bool is_hub = role == "hub";
  standing_service service{is_hub ? "hub" : self.name + "-site",
                           is_hub ? "federation serve" : "site serve",
                           is_hub ? self.url.substr(self.url.rfind(':') + 1) : "", a.listen};
  std::ranges::replace(service.name, '_', '-');
  if (service.listen.empty() && fs::exists(self.folder / "listen"))
    service.listen = read_file(self.folder / "listen");
  if (!is_hub) keep_shell_environment(self);
  service.runs_code = !is_hub && read_site_file(self).allows_code();
  service.isolates_code = service.runs_code && read_site_file(self).policy.isolation;
  struct stat owner{};
  ::stat(self.folder.c_str(), &owner);
  if (a.image.empty())
    return print(
        standing_unit(service, fs::read_symlink("/proc/self/exe"), self.folder, owner.st_uid));
  require(!fs::exists(self.folder / "ledgers"),
          "this site has spent privacy, and a new volume would lack its ledgers; move `ledgers` to "
          "the volume first");
  std::vector<archived_file> files;
  for (const auto* name :
       {"member.json", "roster.json", "rosters.json", "ca.pem", "token", "metrics.token",
        "hub.json", "member.key", "site.yaml", "environment", "pins.json", "gateway.key",
        "authority.key", "issuer.key", "issuer.pem", "tls.key"}) {
    if (fs::exists(self.folder / name)) files.push_back({name, read_file(self.folder / name)});
  }
  print(standing_manifests(service, files, a.image));
}

}  // namespace

void use_folder_environment(const member& self) {
  for (const auto& [name, value] : folder_environment(self))
    ::setenv(name.c_str(), value.c_str(), 0);
}

void add_unit_command(CLI::App& group, const std::string& role) {
  subcommand<unit_arguments> unit(group, "unit", "Print a systemd unit or Kubernetes manifests",
                                  [role](const unit_arguments& a) { print_unit(role, a); });
  unit.option("DIR", &unit_arguments::folder, "The folder to serve");
  unit.option("--kubernetes", &unit_arguments::image,
              "Print manifests for this container image instead. They contain the folder's keys",
              "IMAGE");
  if (role == "hub")
    unit.option("--listen", &unit_arguments::listen,
                "Address to listen on. Default: that of the last `federation serve`", "HOST:PORT")
        ->excludes("--kubernetes");
}

}  // namespace starling::deploy::federation
