#pragma once

#include <ostream>

namespace starling::deploy {

/// From now on, control characters other than tabs and line feeds become '?' on std::cerr, and on
/// std::cout where that is a terminal. Names from files and peers then cannot send escape
/// sequences, whichever message quotes them. Pipes and files on stdout keep every byte. To be
/// called before other threads start.
void filter_terminal_output();

/// The streams without that filter, for the program's own escape sequences. Main thread or one
/// writer at a time.
std::ostream& unfiltered_stderr();
std::ostream& unfiltered_stdout();

}  // namespace starling::deploy
