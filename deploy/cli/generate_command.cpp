#include <iostream>
#include <memory>
#include <string>

#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/cli/inputs/device_flag.hpp"
#include "deploy/report/figures/figures.hpp"
#include "optimizers/inference/generation.hpp"

namespace starling::deploy {

namespace {

struct generate_arguments {
  std::string model;
  std::string prompt;
  optimizers::generation how;
  device_flag device;
};

int write_on(const generate_arguments& a) {
  auto model = load_model(a.model);
  if (!model) return refuse(model.error());
  a.device.apply_to(*model);
  const auto said = optimizers::generate(*model, a.prompt, a.how);
  if (!said) return refuse(a.model + ": " + said.error());
  std::cout << printable_lines(a.prompt + *said) << '\n' << std::flush;
  return std::cout ? exit_success : exit_failed;
}

}  // namespace

void add_generate(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("generate", "Generate text with a trained language model");
  auto a = std::make_shared<generate_arguments>();
  command
      ->add_option("MODEL", a->model,
                   "Run folder written by `starling run --report`, a model file in it, "
                   "a checkpoint, or a Hugging Face folder of GPT-2")
      ->required()
      ->type_name("");
  command->add_option("--prompt", a->prompt, "Text for the model to continue")
      ->required()
      ->type_name("TEXT");
  command->add_option("--length", a->how.length, "Number of bytes to generate")
      ->capture_default_str()
      ->type_name("N")
      ->check(whole_number(1, 1'000'000));
  command->add_option("--tokens", a->how.tokens, "Number of tokens to generate, instead of bytes")
      ->excludes("--length")
      ->type_name("N")
      ->check(whole_number(1, 1'000'000));
  command
      ->add_option("--temperature", a->how.temperature,
                   "Sampling temperature. With 0, the most likely token is always chosen. Values "
                   "above 1 make unlikely tokens more frequent")
      ->capture_default_str()
      ->type_name("T")
      ->check(CLI::Range(0.0, 100.0).description(""));
  command
      ->add_option("--seed", a->how.seed,
                   "Random seed for sampling. The same seed gives the same text")
      ->capture_default_str()
      ->type_name("N");
  a->device.add_to(*command);
  command->callback([a, &status] { status = run_with_device([&] { return write_on(*a); }); });
}

}  // namespace starling::deploy
