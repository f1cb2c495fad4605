#include "deploy/cli/flags/log_lines.hpp"

#include <atomic>
#include <cstdio>
#include <ctime>
#include <iostream>
#include <memory>

#include "deploy/report/figures/figures.hpp"
#include "messages/text/utc_time.hpp"

namespace starling::deploy {

namespace {

std::atomic<std::shared_ptr<const std::string>> process_log_fields;
thread_local std::string line_log_fields;

std::string log_field(const char* name, const std::string& value) {
  std::string text = std::string(",\"") + name + "\":\"";
  for (const char c : printable(value)) text.append(c == '"' || c == '\\' ? "\\" : "") += c;
  return text + '"';
}

std::string context_fields(const std::string& run, const std::string& host, std::uint64_t round) {
  return (run.empty() ? "" : log_field("run", run)) +
         (host.empty() ? "" : log_field("host", host)) +
         (round == 0 ? "" : ",\"round\":" + std::to_string(round));
}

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
    const auto context = process_log_fields.load();
    const auto message = log_field("message", line) + line_log_fields + (context ? *context : "");
    line.clear();
    std::timespec now{};
    std::timespec_get(&now, TIME_UTC);
    const auto time =
        messages::format_iso_time(std::chrono::sys_seconds(std::chrono::seconds(now.tv_sec)));
    std::fprintf(stderr, "{\"time\":\"%s.%03ldZ\",\"level\":\"%s\"%s}\n", time.c_str(),
                 now.tv_nsec / 1'000'000, level.c_str(), message.c_str());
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

void set_log_context(const std::string& run, const std::string& host, std::uint64_t round) {
  process_log_fields = std::make_shared<const std::string>(context_fields(run, host, round));
}

void log_line_of_run(const std::string& run, std::uint64_t round, const std::string& text) {
  line_log_fields = context_fields(run, "", round);
  log_line(text);
  line_log_fields.clear();
}

}  // namespace starling::deploy
