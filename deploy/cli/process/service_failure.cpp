#include "deploy/cli/process/service_failure.hpp"

#include <unistd.h>

#include <atomic>
#include <charconv>
#include <cstdlib>
#include <optional>
#include <string_view>

#include "actors/core/spawn/actor_counts_driver.hpp"
#include "actors/core/spawn/owned_actor.hpp"
#include "actors/core/spawn/owner_driver.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/process/end_signals.hpp"

namespace starling::deploy {

namespace {

std::atomic<bool> service_has_failed = false;

void end_after_failure(const std::exception_ptr& problem) {
  constexpr unsigned seconds_to_end = 120;
  if (service_has_failed.exchange(true)) return;
  ask_to_end();
  ::alarm(seconds_to_end);
  log_line("starling: " + actors::failure_text(problem));
}

std::optional<actors::actor_kind> kind_to_fail;

std::string plant_named_fault(std::string_view text) {
  const auto name = text.substr(0, text.find(':'));
  const auto number = name == text ? "1" : text.substr(name.size() + 1);
  const auto kind = actors::actor_kind_named(name);
  std::uint32_t nth = 0;
  const auto [end, error] = std::from_chars(number.begin(), number.end(), nth);
  if (!kind || error != std::errc() || end != number.end() || nth == 0) {
    return "STARLING_FAIL_ACTOR must be KIND or KIND:N, not '" + std::string(text) +
           "', with N from 1, and one of these kinds: " + actors::actor_kind_names();
  }
  actors::plant_actor_fault(*kind, nth);
  kind_to_fail = kind;
  return {};
}

}  // namespace

std::string end_with_failed_service() {
  actors::on_process_failure(end_after_failure);
  const char* fault = std::getenv("STARLING_FAIL_ACTOR");
  return fault != nullptr && *fault != '\0' ? plant_named_fault(fault) : std::string();
}

void warn_of_unused_fault() {
  if (!kind_to_fail || actors::figures_of(*kind_to_fail).failures > 0) return;
  log_line("warning: STARLING_FAIL_ACTOR had no effect: the " +
           std::string(actors::traits_of(*kind_to_fail).name) +
           " actors of this process took too few messages");
}

bool has_service_failed() {
  return service_has_failed;
}

}  // namespace starling::deploy
