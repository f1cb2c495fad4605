#include <iostream>
#include <memory>
#include <optional>
#include <string>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/fleet/provision/site_keys_driver.hpp"

namespace starling::deploy {

namespace {

struct request_arguments {
  std::string name;
  std::optional<std::string> output;
};

int write_request(const request_arguments& a) {
  if (const auto why = why_invalid_host_name(a.name); !why.empty()) return refuse(why);
  if (a.output && a.output->empty()) return refuse("--output: the folder has no name");
  const auto made = create_site_keys(a.name, a.output.value_or(a.name));
  if (!made) return refuse(made.error(), exit_failed);
  for (const auto& file : made->created) std::cout << "Created " << file.string() << ".\n";
  for (const auto& file : made->kept) std::cout << "Kept " << file.string() << ".\n";
  if (!made->kept.empty()) {
    std::cout << "If a kept key came from another machine, create new keys in an empty folder.\n";
  }
  std::cout << "\nrequest      " << made->request_file.string() << "\npeer id      "
            << messages::to_hex(made->request.peer.bytes()) << "\nfingerprint  "
            << made->request.fingerprint
            << "\n\nSend only the request to the organiser, for `starling provision --request`.\n"
            << "By another channel, confirm the fingerprint with the organiser, and the peer id "
            << "with the other sites.\n"
            << std::flush;
  return std::cout ? exit_success : exit_failed;
}

}  // namespace

void add_request(CLI::App& program, int& status) {
  auto* command = program.add_subcommand(
      "request", "Create a host's keys at its own site, and a certificate request");
  auto a = std::make_shared<request_arguments>();
  command->add_option("NAME", a->name, "Name of this host in `hosts.list`")
      ->required()
      ->type_name("");
  command
      ->add_option("-o,--output", a->output,
                   "Folder for the keys and the request. Default: the name of the host")
      ->type_name("DIR");
  command->footer(
      "Send only `NAME.csr` to the organiser, who passes it to `starling provision --request`. Put "
      "the files that come back into the same folder, and run `start.sh`. Existing keys are "
      "never overwritten, so running the command again prints the same fingerprint.");
  command->callback([a, &status] { status = write_request(*a); });
}

}  // namespace starling::deploy
