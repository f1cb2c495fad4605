#pragma once

namespace starling::deploy {

/// From now on, when an actor of a service fails, the cause is printed and the process is asked to
/// end. If it is still there after two minutes, SIGALRM ends it.
///
/// Also plants the fault that `STARLING_FAIL_ACTOR=KIND[:N]` names.
/// Throws: std::invalid_argument for another value.
void end_with_failed_service();

/// The exit status must then be 1.
bool has_service_failed();

}  // namespace starling::deploy
