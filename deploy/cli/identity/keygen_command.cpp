#include <iostream>
#include <memory>
#include <string>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/library/state/key_file_driver.hpp"

namespace starling::deploy {

namespace {

struct keygen_arguments {
  std::string output = "starling.key";
  bool force = false;
  bool checkpoint = false;
};

int make_keys(const keygen_arguments& a) {
  const auto fail = [](const std::string& why, int status) {
    std::cerr << "starling: " << why << '\n';
    return status;
  };
  if (const auto why = unwritable_file(a.output); !why.empty()) {
    return fail("-o: " + why, exit_usage);
  }
  if (a.checkpoint) {
    const auto why = write_file_key(a.output, fresh_file_key(), a.force);
    return why.empty() ? exit_success : fail(why, exit_failed);
  }
  const auto seeds = fresh_seeds();
  const auto why = write_key_files(a.output, seeds, a.force);
  if (!why.empty()) return fail(why, exit_failed);
  const messages::identity self(seeds.signing, seeds.agreement);
  std::cout << messages::to_hex(self.id().bytes()) << '\n';
  return exit_success;
}

}  // namespace

void add_keygen(CLI::App& program, int& status) {
  auto* command = program.add_subcommand(
      "keygen", "Generate the keys of a peer, or a checkpoint encryption key");
  auto a = std::make_shared<keygen_arguments>();
  command
      ->add_option("-o,--output", a->output,
                   "Private key file. The public keys are written to `FILE.pub`")
      ->capture_default_str()
      ->type_name("FILE");
  command->add_flag("--force", a->force,
                    "Overwrite existing key files. The previous identity is lost");
  command->add_flag(
      "--checkpoint", a->checkpoint,
      "Generate a key for `checkpoint.key` or `compliance.key` instead. Nothing is printed");
  command->footer(
      "The command prints the new peer id. The private key file is readable only by its owner, "
      "because anyone who has it can act as this peer.");
  command->callback([a, &status] { status = make_keys(*a); });
}

}  // namespace starling::deploy
