#pragma once

#include <span>
#include <string>
#include <string_view>

namespace starling::actors {

// Each host of a swarm reads a file of its own. Where one was changed on one machine alone nothing
// fails, but the run makes no sense. So a host's registration says what its file amounts to, as a
// capability for each section that all should have alike.

/// "file.model.1f3a09bc": a section's name, at most 18 bytes of `a-z`, and a hash of its values.
std::string file_mark(std::string_view section, std::string_view values);

/// The sections for which both have a mark and not the same one: "data, model"; empty: none.
std::string differing_sections(std::span<const std::string> own,
                               std::span<const std::string> theirs);

/// "start.1f3a09bc": a hash of what identifies the model that a host starts from.
std::string start_mark(std::string_view fingerprint);

}  // namespace starling::actors
