#include <iostream>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/gateway/enrolment_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"

namespace starling::deploy {

namespace {

struct enroll_arguments {
  std::string file, agent, key, output;
  bool force = false;
};

messages::agent_identity page_for(const enroll_arguments& a, const radio_options& radio) {
  const auto agent = std::ranges::find(radio.agents, a.agent, &agent_options::name);
  if (agent == radio.agents.end())
    throw invalid_swarm("radio.agents", "none has the name '" + a.agent + "'");
  if (agent->signs == a.key.empty())
    throw invalid_swarm(
        "--key", "an embedded_alloc needs a key file of `starling keygen`, an embedded_min none");
  if (!agent->signs) return identity_page(*agent, gateway_seeds(radio), {});
  const auto own = read_key_file(a.key);
  if (!own) throw invalid_swarm("--key", own.error());
  return identity_page(*agent, gateway_seeds(radio), *own);
}

int enroll(const enroll_arguments& a) {
  const auto file = read_command_swarm(a.file);
  if (!file) return refuse(file.error());
  try {
    using std::filesystem::perms;
    const auto page = page_for(a, file->options.radio);
    actors::pending_file out(a.output);
    auto wrong = out.write({reinterpret_cast<const char*>(&page), sizeof page},
                           perms::owner_read | perms::owner_write);
    if (wrong.empty()) wrong = out.publish(a.force);
    if (!wrong.empty()) throw std::runtime_error(wrong);
    return exit_success;
  } catch (const invalid_swarm& e) {
    if (e.key() != "--key") return refuse(error_at(*file, e.key(), e.what()));
    std::cerr << "starling: --key: " << e.what() << '\n';
    return exit_usage;
  }
}

}  // namespace

void add_enroll(CLI::App& program, int& status) {
  auto* command =
      program.add_subcommand("enroll", "Write the key page that a board needs to run as an agent");
  auto a = std::make_shared<enroll_arguments>();
  command->add_option("FILE", a->file, "Swarm file that sets `radio.agents` and `radio.key`")
      ->required()
      ->type_name("");
  command->add_option("--agent", a->agent, "Name of the agent in `radio.agents`")
      ->required()
      ->type_name("NAME");
  command
      ->add_option("--key", a->key,
                   "The agent's private key file. Required for the `embedded_alloc` profile")
      ->type_name("FILE");
  command
      ->add_option(
          "-o,--output", a->output,
          "Output file: the key page to flash along with the firmware image. Keep it secret")
      ->required()
      ->type_name("FILE");
  command->add_flag("--force", a->force, "Overwrite the output file if it exists");
  command->callback([a, &status] { status = enroll(*a); });
}

void register_radio(command_registry& into) {
  into.commands.add([](CLI::App& app, const auto&, int& status) { add_enroll(app, status); });
}

}  // namespace starling::deploy
