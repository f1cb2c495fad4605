#pragma once

namespace CLI {
class App;
}

namespace starling::deploy {

/// Adds `approve` to the group `starling program`.
void add_program_approve(CLI::App& group, int& status);

}  // namespace starling::deploy
