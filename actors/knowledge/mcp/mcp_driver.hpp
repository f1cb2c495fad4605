#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace starling::knowledge {

class agent;

inline constexpr std::size_t mcp_message_bytes_max = std::size_t{1} << 20U;

/// Answers one message of the Model Context Protocol with one line, which has no line break. A
/// notification gets an empty text. Any bytes give an answer or none; nothing is thrown.
std::string answer_mcp_message(agent& local, std::string_view message, std::string_view version);

/// Answers a request with an error.
std::string reject_mcp_message(std::string_view message, const std::string& reason);

}  // namespace starling::knowledge
