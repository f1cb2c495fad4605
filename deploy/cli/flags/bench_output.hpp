#pragma once

#include <functional>
#include <iostream>
#include <memory>

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/cli/flags/build_kind.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/experiments/bench/bench.hpp"

namespace starling::deploy {

struct bench_output {
  bool json = false;
  int* status = nullptr;

  void show(const std::function<std::vector<measurement>()>& measure) const {
    if (is_quick_build) {
      std::cerr << "starling: warning: this is a quick build, which is slower than the published "
                   "figures; deploy/build.sh builds the optimised program\n";
    }
    try {
      for (const auto& m : measure()) std::cout << (json ? to_json(m) : to_text(m)) << std::endl;
    } catch (const invalid_swarm& e) {
      std::cerr << "starling: " << e.key() << ": " << e.what() << '\n';
      *status = exit_usage;
    }
  }
};

/// One benchmark: its options fill `Case`, its callback measures and prints.
template <class Case>
void add(CLI::App& bench, const std::shared_ptr<bench_output>& out, const char* name,
         const char* what, std::vector<measurement> (*measure)(const Case&),
         void (*options)(CLI::App&, Case&)) {
  auto* command = bench.add_subcommand(name, what);
  auto c = std::make_shared<Case>();
  options(*command, *c);
  command->add_flag("--json", out->json, "Print each measurement as one line of JSON");
  command->callback([out, c, measure] { out->show([&] { return measure(*c); }); });
}

}  // namespace starling::deploy
