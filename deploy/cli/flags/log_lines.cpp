#include "deploy/cli/flags/log_lines.hpp"

#include <cstdio>
#include <ctime>
#include <iostream>

#include "deploy/report/figures/figures.hpp"
#include "messages/text/utc_time.hpp"

namespace starling::deploy {

namespace {

class json_lines final : public std::streambuf {
  int_type overflow(int_type letter) override {
    thread_local std::string line;
    if (letter != '\n') {
      line += static_cast<char>(letter);
      return 0;
    }
    const std::string level = line.starts_with("starling: ")  ? "error"
                              : line.starts_with("warning: ") ? "warning"
                                                              : "info";
    if (level != "info") line.erase(0, line.find(' ') + 1);
    std::string message;
    for (const char c : printable(line)) message.append(c == '"' || c == '\\' ? "\\" : "") += c;
    line.clear();
    std::timespec now{};
    std::timespec_get(&now, TIME_UTC);
    const auto time =
        messages::format_iso_time(std::chrono::sys_seconds(std::chrono::seconds(now.tv_sec)));
    std::fprintf(stderr, "{\"time\":\"%s.%03ldZ\",\"level\":\"%s\",\"message\":\"%s\"}\n",
                 time.c_str(), now.tv_nsec / 1'000'000, level.c_str(), message.c_str());
    return 0;
  }
};

}  // namespace

void log_line(const std::string& text) {
  std::cerr << text + '\n';
}

void log_as_json() {
  static auto* const lines = new json_lines;  // outlives all who write
  std::cerr.rdbuf(lines);
}

bool logs_as_json() {
  return dynamic_cast<json_lines*>(std::cerr.rdbuf()) != nullptr;
}

}  // namespace starling::deploy
