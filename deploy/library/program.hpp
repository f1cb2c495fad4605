#pragma once

#include <functional>

namespace starling {

class extensions;
class training;
struct swarm_options;

/// The program `starling`, with all its commands, as the body of a `main` of your own. Swarm files
/// may name what `own` brings along; <starling/extensions.hpp> has what that is. Returns the exit
/// status.
///
/// To be called before anything else is done: where OpenBLAS has taken the processor for an older
/// one, it starts the program once more, with the same words.
int program(int count, char** words, const extensions& own);
int program(int count, char** words);

using training_maker = std::function<training(const swarm_options&)>;

/// `starling node` as the body of a `main` of your own, which `starling up --command` can start.
/// `make` gets the swarm file's options, and returns what to run with them. This function makes
/// that the host which the arguments name, and sets its report, metrics, resume, `stop_when` and
/// `on_event`. It handles signals and returns the exit status as `starling node` does.
int host_program(int count, char** words, const training_maker& make);

}  // namespace starling
