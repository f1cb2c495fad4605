#include <functional>
#include <iostream>
#include <map>
#include <string>

#include "tests/formal/dishonest_sum_model.hpp"
#include "tests/formal/honest_sum_model.hpp"
#include "tests/formal/replay_model.hpp"
#include "tests/formal/round_model.hpp"

namespace {

using namespace formal;
using runner = std::function<exploration(std::string_view)>;

template <class Model>
runner model(auto... arguments) {
  return [=](std::string_view wanted) { return explore(Model(arguments...), wanted); };
}

std::map<std::string, runner> models() {
  using mode = starling::round_mode;
  using recovery = endpoint_model::recovery;
  using restart_of = honest_sum_model::restart_of;
  return {
      {"round_all", model<round_model>(mode::synchronous, 1.0)},
      {"round_quorum", model<round_model>(mode::synchronous, 0.6)},
      {"round_semi_synchronous", model<round_model>(mode::semi_synchronous, 0.6)},
      {"round_asynchronous", model<round_model>(mode::asynchronous, 1.0)},
      {"replay_window", model<window_model>()},
      {"replay_saved", model<endpoint_model>(recovery::saved_windows, 2U)},
      {"replay_sessions", model<endpoint_model>(recovery::new_sessions, 3U)},
      {"sum_member_restart", model<honest_sum_model>(bucket_terms{4, 3, 1}, restart_of::a_member)},
      {"sum_leader_restart",
       model<honest_sum_model>(bucket_terms{3, 2, 0}, restart_of::the_leader)},
      {"sum_dishonest", model<dishonest_sum_model>()},
  };
}

}  // namespace

/// Explores one model. Exits with 0 if its invariants hold, and with 1 and a trace otherwise.
int main(int argc, char** argv) {
  const auto all = models();
  if (argc < 2 || argc > 3 || !all.contains(argv[1])) {
    std::cerr << "usage: explore MODEL [INVARIANT]\nmodels:";
    for (const auto& one : all) std::cerr << ' ' << one.first;
    std::cerr << '\n';
    return 2;
  }
  const auto result = all.at(argv[1])(argc == 3 ? argv[2] : "");
  if (!result.violated.empty()) {
    std::cout << result.violated << " is violated after " << result.trace.size() << " events:\n";
    for (const auto& event : result.trace) std::cout << "  " << event << '\n';
    return 1;
  }
  std::cout << result.states << " states, " << result.goals << " of them goals, no violation\n";
  return result.goals > 0 ? 0 : 1;
}
