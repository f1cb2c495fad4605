#include "deploy/fleet/cluster/tool_driver.hpp"

#include <array>
#include <stdexcept>

#include <poll.h>

namespace starling::deploy {

void await_output(actors::child& program, int milliseconds) {
  program.flush();
  std::array<pollfd, 3> streams{{{program.out(), POLLIN, 0},
                                 {program.err(), POLLIN, 0},
                                 {program.has_unsent() ? program.in() : -1, POLLOUT, 0}}};
  const bool is_ending = program.out() < 0 && program.err() < 0;
  ::poll(streams.data(), streams.size(), is_ending ? 2 : milliseconds);
}

std::string run_tool(const std::vector<std::string>& words, std::string_view input) {
  constexpr std::size_t output_max = std::size_t{256} << 20U;
  auto started = actors::child::start(words);
  if (!started) throw std::runtime_error(started.error());
  auto& tool = **started;
  tool.send(input);
  std::string out;
  std::string problems;
  for (bool has_more = true; has_more;) {
    const bool had_ended = tool.ended().has_value();
    await_output(tool, had_ended ? 0 : 100);
    if (!tool.has_unsent()) tool.end_input();
    const auto before = out.size() + problems.size();
    out += tool.read_out();
    problems += tool.read_err();
    if (before > output_max) throw std::runtime_error(words.front() + " prints more than 256 MiB");
    has_more = !had_ended || out.size() + problems.size() > before;
  }
  if (tool.ended() == 0) return out;
  while (problems.ends_with('\n')) problems.pop_back();
  if (problems.empty()) problems = "exit status " + std::to_string(tool.ended().value_or(0));
  throw std::runtime_error(words.front() + " has failed: " + problems);
}

std::vector<std::string> take_lines(std::string& text) {
  std::vector<std::string> lines;
  std::size_t begin = 0;
  for (auto end = text.find('\n'); end != text.npos; end = text.find('\n', begin)) {
    lines.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  text.erase(0, begin);
  return lines;
}

}  // namespace starling::deploy
