#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "deploy/cli/bench_output.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/experiments/bench/bench.hpp"
#include "optimizers/backends/devices/measuring/measure_case.hpp"
#include "optimizers/backends/devices/runtime/open_driver.hpp"

namespace starling::deploy {

namespace {

namespace devices = optimizers::devices;

struct devices_case {
  std::string driver = "cuda";
  std::size_t number = 0;
  std::vector<std::string> cases{};  ///< None: `devices::usual_cases`.
  bool lists_launches = false;
  bool tries_tiles = false;
  std::size_t repetitions = 5;
  std::size_t seconds_max = 0;  ///< After which no case begins; 0: any.
};

measurement device_row(const std::string& name, const devices::device_facts& facts,
                       const devices::device_figure& figure) {
  measurement row{.bench = "devices",
                  .parameters = {{"case", json_text(name)}, {"device", json_text(facts.name)}},
                  .unit = figure.unit,
                  .values = figure.values,
                  .limit_what = figure.limit_what,
                  .limit_value = figure.limit};
  for (const auto& [key, text] : figure.labels) row.parameters.emplace_back(key, json_text(text));
  return row;
}

void bench_devices(const devices_case& c, bench_sink& out) {
  const auto begun = std::chrono::steady_clock::now();
  const auto open = [&] {
    const bool is_cuda = c.driver == "cuda";
    return open_device(is_cuda ? devices::driver_kind::cuda : devices::driver_kind::opencl,
                       c.number);
  };
  std::vector parts{devices::measured_part::checks, devices::measured_part::rounds};
  if (c.lists_launches) parts.push_back(devices::measured_part::launches);
  if (c.tries_tiles) parts.push_back(devices::measured_part::tiles);
  auto working = open();
  const auto measure = [&](const devices::device_case& one) {
    if (c.seconds_max > 0 && seconds_since(begun) > static_cast<double>(c.seconds_max)) {
      throw std::runtime_error("the time of --seconds-max is over");
    }
    // A case that throws takes its device along, since that may have failed.
    auto on = working ? std::move(working) : open();
    measure_case(on, one, parts, {.repetitions = c.repetitions}, [&](const auto& figure) {
      out.add(device_row(name_of(one), on->facts(), figure));
    });
    working = std::move(on);
  };
  std::vector<bench_step> steps;
  for (const auto& text : c.cases.empty() ? devices::usual_cases() : c.cases) {
    for (const auto& one : devices::cases_in(text, working->facts().has_tensor_cores)) {
      steps.push_back({name_of(one), [&measure, one] { measure(one); }});
    }
  }
  out.run(steps);
}

void devices_options(CLI::App& command, devices_case& c) {
  command.add_option("--device", c.driver, "Driver of the device")
      ->capture_default_str()
      ->type_name("DRIVER")
      ->check(one_word_of({"cuda", "opencl"}));
  add_count(command, "--device-number", c.number, "Number of the device", 0, 1023);
  command
      .add_option("--case", c.cases,
                  "Case to check and time, as `MODEL:NODES[:PRECISION]` or `rules:ROWS:COLUMNS`. "
                  "Default: all that have an aim")
      ->type_name("CASE")
      ->check([](const std::string& text) -> std::string {
        if (!devices::cases_in(text, true).empty()) return {};
        return "'" + text +
               "' is no case (accepted: MODEL:NODES[:PRECISION] or rules:ROWS:COLUMNS, such as "
               "mlp:100:tf32 or gpt-small:1:bfloat16)";
      });
  command.add_flag("--launches", c.lists_launches, "Also time each launch of a step");
  command.add_flag("--tiles", c.tries_tiles,
                   "Also try several tilings for each matrix product, and print the fastest");
  add_count(command, "--repetitions", c.repetitions, "Number of runs. The median is reported", 1,
            1000);
  add_count(command, "--seconds-max", c.seconds_max,
            "Seconds after which no further case begins, or 0 for no limit", 0, 1'000'000);
}

}  // namespace

void register_device_benchmarks(command_registry& into) {
  into.commands.add([](CLI::App& program, const auto&, int& status) {
    auto out = std::make_shared<bench_output>();
    out->status = &status;
    add<devices_case>(*program.get_subcommand("bench"), out, "devices",
                      "Check a GPU against the processor, and time rounds and rules on it",
                      bench_devices, devices_options);
  });
}

}  // namespace starling::deploy
