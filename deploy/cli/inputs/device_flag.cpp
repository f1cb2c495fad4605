#include "deploy/cli/inputs/device_flag.hpp"

#include <iostream>

#include "deploy/cli/flags/flags.hpp"
#include "deploy/library/device_name.hpp"
#include "deploy/report/figures/figures.hpp"
#include "optimizers/inference/device_network.hpp"
#include "optimizers/inference/on_device_driver.hpp"

namespace starling::deploy {

void device_flag::add_to(CLI::App& command) {
  const auto why_wrong = [](const std::string& name) {
    const auto parsed = parse_device(name);
    return parsed ? std::string() : parsed.error();
  };
  command
      .add_option("--device", name_,
                  "Where the model computes: `cpu`, `cuda` or `opencl`. `cuda:1` or `opencl:1` "
                  "names a GPU by its number, from 0")
      ->capture_default_str()
      ->type_name("DEVICE")
      ->check(CLI::Validator(why_wrong, ""));
}

bool device_flag::is_processor() const {
  return name_ == "cpu";
}

void device_flag::apply_to(optimizers::trained_model& trained) const {
  if (is_processor()) return;
  optimizers::compute_on(trained, parse_device(name_).value());
  const auto& moved = dynamic_cast<const optimizers::device_network&>(*trained.network);
  std::cerr << "the model computes on " << printable(moved.device_name()) << '\n';
}

int run_with_device(const std::function<int()>& command) try {
  return command();
} catch (const optimizers::unusable_device& why) {
  return refuse(std::string("--device: ") + why.what());
}

}  // namespace starling::deploy
