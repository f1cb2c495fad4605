#pragma once

#include <unistd.h>

#include <functional>
#include <iostream>
#include <memory>
#include <type_traits>

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/cli/flags/build_kind.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/cli/process/terminal_text.hpp"
#include "deploy/experiments/bench/bench.hpp"
#include "messages/types/hook.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::deploy {

/// Prints rows on stdout, and failures on stderr. On a terminal, its last line shows the progress.
class bench_output final : public bench_sink {
 public:
  bool json = false;
  int* status = nullptr;

  void show(const std::string& bench, const std::function<void()>& measure) {
    if (is_quick_build) {
      std::cerr << "starling: warning: this is a quick build, which is slower than the published "
                   "figures; deploy/build.sh builds the optimised program\n";
    }
    attempt("measuring " + bench, "", measure);
  }

  void add(const measurement& row) override {
    show_progress("");
    std::cout << (json ? to_json(row) : to_text(row)) << std::endl;
    show_progress(progress_);
  }

  void run(const std::vector<bench_step>& steps) override {
    for (std::size_t i = 0; i < steps.size(); ++i) {
      attempt("case " + std::to_string(i + 1) + " of " + std::to_string(steps.size()) + ": " +
                  steps[i].name,
              "the case " + steps[i].name + " has failed: ", steps[i].measure);
    }
  }

 private:
  void attempt(std::string progress, const std::string& failure,
               const std::function<void()>& measure) {
    progress_ = std::move(progress);
    show_progress(progress_);
    const auto fail = [&](const std::string& why, int exit_status) {
      show_progress("");
      std::cerr << "starling: " << failure << why << '\n';
      *status = exit_status;
    };
    try {
      measure();
    } catch (const invalid_swarm& e) {
      fail(e.key() + ": " + e.what(), exit_usage);
    } catch (const missing_module&) {
      show_progress("");
      throw;
    } catch (const std::exception& e) {
      fail(optimizers::failure_text(e), exit_failed);
    }
    show_progress("");
  }

  /// Replaces the line that it showed before, and lets any other message overwrite it.
  static void show_progress(const std::string& text) {
    constexpr std::size_t columns = 79;  // a line that wraps cannot be erased
    if (isatty(STDERR_FILENO) == 1)
      unfiltered_stderr() << "\r\033[K" << text.substr(0, columns) << '\r' << std::flush;
  }

  std::string progress_;
};

/// One benchmark: its options fill `Case`, its callback measures and prints. `measure` returns the
/// rows of its only case, or takes a `bench_sink`.
template <class Case, class Measure>
void add(CLI::App& bench, const std::shared_ptr<bench_output>& out, const char* name,
         const char* what, Measure measure, void (*options)(CLI::App&, Case&)) {
  auto* command = bench.add_subcommand(name, what);
  auto c = std::make_shared<Case>();
  options(*command, *c);
  command->add_flag("--json", out->json, "Print each measurement as one line of JSON");
  command->callback([out, c, name, measure, command] {
    // A peer that has ended fails its cases, and not the program.
    if (const auto* peer = command->get_option_no_throw("--beside"); peer != nullptr && *peer)
      outlive_readers();
    out->show(name, [&] {
      if constexpr (std::is_invocable_v<Measure, const Case&>) {
        out->add_all(measure(*c));
      } else {
        measure(*c, *out);
      }
    });
  });
}

}  // namespace starling::deploy
