#include "deploy/cli/federation/federation_commands.hpp"

#include <sys/stat.h>

#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/fleet/schedulers/manifests.hpp"
#include "messages/text/listed.hpp"

namespace starling::deploy::federation {

void print(const std::string& text) {
  if (print_text(text) != exit_success) throw std::runtime_error("stdout cannot be written");
}

void add_unit_command(CLI::App& group, const std::string& role) {
  struct arguments {
    std::string folder, image;
  };
  subcommand<arguments> unit(
      group, "unit", "Print a systemd unit or Kubernetes manifests", [role](const arguments& a) {
        const auto self = member::open(a.folder, {role});
        const bool is_hub = role == "hub";
        standing_service service{is_hub ? "hub" : self.name + "-site",
                                 is_hub ? "federation serve" : "site serve",
                                 is_hub ? self.url.substr(self.url.rfind(':') + 1) : ""};
        std::ranges::replace(service.name, '_', '-');
        struct stat owner {};
        ::stat(self.folder.c_str(), &owner);
        if (a.image.empty())
          return print(standing_unit(service, fs::read_symlink("/proc/self/exe"), self.folder,
                                     owner.st_uid));
        require(!fs::exists(self.folder / "ledgers"),
                "this site has spent privacy, and a new volume would lack its ledgers; move "
                "`ledgers` to the volume first");
        std::vector<archived_file> files;
        for (const auto* name :
             {"member.json", "roster.json", "ca.pem", "token", "member.key", "site.yaml",
              "pins.json", "gateway.key", "authority.key", "issuer.key", "issuer.pem", "tls.key"}) {
          if (fs::exists(self.folder / name))
            files.push_back({name, read_file(self.folder / name)});
        }
        print(standing_manifests(service, files, a.image));
      });
  unit.option("DIR", &arguments::folder, "The folder to serve");
  unit.option("--kubernetes", &arguments::image,
              "Print manifests for this container image instead. They contain the folder's keys",
              "IMAGE");
}

namespace {

std::string findings_on(const std::string& folder, const std::string& signer, bool as_json) try {
  if (!fs::exists(fs::path(folder) / fetched_index)) return "";
  const auto found = verify_fetched(folder, signer);
  if (as_json) return found.dump(2) + '\n';
  auto text = "intact: " + found.at("files").dump() + " files\nplan signed by " +
              found.value("signer", "") + "\nresult of run " + found.value("run_id", "") +
              " signed by " + messages::listed(found.at("result_signers").get<names>()) + '\n';
  for (const auto& note : found.at("notes")) text += note.get<std::string>() + '\n';
  return text + (signer.empty() ? "Checked integrity only: name the researcher or site that you "
                                  "trust with --signer.\n"
                                : "");
} catch (const std::exception& error) {
  throw std::runtime_error(folder + " does not verify: " + error.what());
}

fs::path submit_program(const std::string& folder, const std::string& bytes, const names& sets,
                        const names& sites, const std::string& report) {
  researcher self(folder);
  require(!fs::exists(report) || fs::is_empty(report),
          report + " holds other files; name a new folder");
  submission what;
  what.file = fs::path(folder) / "programs" / (short_id(sha256(bytes)) + ".onnx");
  what.sets = sets;
  what.sites = sites;
  write_file(what.file, bytes);
  const auto id = self.submit(what).front();
  auto results = report.empty() ? fs::path(folder) / "results" / short_id(id) : fs::path(report);
  await_result(self, id, results);
  return results;
}

}  // namespace

}  // namespace starling::deploy::federation

namespace starling::deploy {

void register_federation(command_registry& into) {
  into.commands.add([](CLI::App& program, const auto&, int&) {
    auto& group = *program
                       .add_subcommand("federation",
                                       "Set sites up once, then submit runs to them through a hub")
                       ->require_subcommand(1);
    federation::add_hub_commands(group);
    federation::add_researcher_commands(group);
    federation::add_demo_command(group);
    federation::add_site_commands(
        *program.add_subcommand("site", "Serve a site of a federation, and decide on its runs")
             ->require_subcommand(1));
  });
  into.verify_fetched_run = federation::findings_on;
  into.submit_program = federation::submit_program;
}

}  // namespace starling::deploy
