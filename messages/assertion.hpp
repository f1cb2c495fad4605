#pragma once

#ifdef __cpp_exceptions
#include <stdexcept>
#include <string>
#endif

/// Checks an invariant in every build. `problem` says what is wrong if `condition` is false.
///
/// A failure is a bug in Starling or in its caller; input from peers and files gets an error value.
/// It throws std::logic_error, which ends the actor and leaves the decision to its supervisor.
/// Firmware has no exceptions, and traps.
#define STARLING_ASSERT(condition, problem) \
  ((condition) ? void() : ::starling::messages::assertion_failed(problem, __FILE_NAME__, __LINE__))

namespace starling::messages {

[[noreturn, gnu::cold]] inline void assertion_failed([[maybe_unused]] const char* problem,
                                                     [[maybe_unused]] const char* file,
                                                     [[maybe_unused]] int line) {
#ifdef __cpp_exceptions
  throw std::logic_error(std::string(problem) + " (assertion at " + file + ':' +
                         std::to_string(line) + ')');
#else
  __builtin_trap();
#endif
}

}  // namespace starling::messages
