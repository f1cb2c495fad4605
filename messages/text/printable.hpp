#pragma once

#include <string>
#include <string_view>

namespace starling::messages {

/// `text` with control characters and malformed UTF-8 replaced by '?': a name in a file must not
/// steer a terminal or a page.
std::string printable(std::string_view text);
/// The same, but the characters in `kept` stay.
std::string printable_lines(std::string_view text, std::string_view kept = "\n");

}  // namespace starling::messages
