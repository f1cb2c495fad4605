#pragma once

#include <string>

namespace starling::deploy {

/// From now on, when an actor of a service fails, the cause is printed and the process is asked to
/// end. If it is still there after two minutes, SIGALRM ends it.
///
/// Also plants the fault that `STARLING_FAIL_ACTOR=KIND[:N]` names. Returns what is wrong with
/// another value, or an empty text.
[[nodiscard]] std::string end_with_failed_service();

/// For the end of a command: if that fault has not happened.
void warn_of_unused_fault();

/// The exit status must then be 1.
bool has_service_failed();

}  // namespace starling::deploy
