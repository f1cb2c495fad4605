#include "deploy/cli/programs/approve_command.hpp"

#include <iostream>
#include <memory>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/program/site/approval_review_driver.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/programs/policy_file.hpp"
#include "deploy/programs/program_swarm.hpp"

namespace starling::deploy {

namespace {

struct approve_arguments {
  std::string file;
  std::string key;
  std::string swarm = "swarm.yaml";
  std::string policy;
  std::uint64_t runs = 1;
  override_flags overrides;
};

int approve_program(const approve_arguments& a) {
  const auto swarm = read_command_swarm(a.swarm, a.overrides);
  if (!swarm) return refuse(swarm.error());
  const auto seeds = read_key_file(a.key);
  if (!seeds) return refuse("--key: " + seeds.error());
  programs::approval_request request{.file = a.file, .key_file = a.key, .runs = a.runs};
  if (!a.policy.empty()) {
    const auto text = read_policy_text(a.policy);
    if (!text) return refuse("--policy: " + text.error());
    request.policy_text = *text;
  }
  const auto policy = parse_site_policy(request.policy_text, a.policy);
  if (!policy) return refuse("--policy: " + policy.error());
  try {
    const auto run = plan_program(swarm->options, {});
    std::cout << programs::approve_in_swarm(request, *policy, run.options,
                                            messages::identity(seeds->signing, seeds->agreement));
  } catch (const invalid_swarm& error) {
    if (error.key().empty()) return refuse(error.what());
    return refuse(error_at(*swarm, error.key(), error.what()));
  }
  return exit_success;
}

}  // namespace

void add_program_approve(CLI::App& group, int& status) {
  auto* command = group.add_subcommand("approve", "Allow a program to run on this site's data");
  auto a = std::make_shared<approve_arguments>();
  command->add_option("FILE", a->file, "The compiled program")->required()->type_name("");
  command->add_option("--key", a->key, "This host's private key file, which signs the approval")
      ->required()
      ->type_name("FILE");
  command
      ->add_option("--swarm", a->swarm,
                   "The swarm file. The approval holds for its name, its hosts and its protection "
                   "of sums. Default: `swarm.yaml`")
      ->type_name("FILE");
  command
      ->add_option("--runs", a->runs,
                   "How many runs may begin, resumed ones included. 0 withdraws an approval. "
                   "Default: `1`")
      ->check(whole_number(0, programs::approval_runs_max))
      ->type_name("N");
  command
      ->add_option(
          "--policy", a->policy,
          "This site's policy file or `standard`, which becomes part of the approval. Default: the "
          "default policy")
      ->type_name("FILE");
  add_override_flags(*command, a->overrides);
  command->callback([a, &status] { status = approve_program(*a); });
}

}  // namespace starling::deploy
