#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "actors/core/external/program_ending_driver.hpp"
#include "actors/system/child_driver.hpp"
#include "messages/types/tensor.hpp"

namespace starling::actors {

/// Why a program has not answered.
class no_answer : public program_error {
 public:
  enum class reason : unsigned char { ended, timed_out, cancelled };

  no_answer(reason cause, const std::string& text) : program_error(text), why(cause) {
    has_ended = cause == reason::ended;
  }
  reason why;
};

/// A program, and the lines of JSON and the bytes that pass between it and this process. What the
/// program writes for people goes to this process's stderr.
///
/// All throw `no_answer`, or std::runtime_error where the program says something else.
/// Thread safety: none.
class process_link {
 public:
  struct options {
    std::string name;                           ///< For errors.
    std::chrono::microseconds answer_within{};  ///< Since the last line; 0: no limit.
    std::size_t line_max = 65'536;
    std::function<bool()> is_cancelled{};
  };

  /// It uses the program's stdin and stdout, unless `accept` is called first.
  process_link(const std::vector<std::string>& command, options how);

  /// Waits until the program connects to this Unix socket, and returns the process that has.
  pid_t accept(const descriptor& listener);

  void send(const nlohmann::json& line, std::span<const std::byte> payload = {});
  nlohmann::json receive();
  /// What follows a line with "parameters" or "bytes"; empty where it has no such field.
  messages::tensor parameters_after(const nlohmann::json& line);
  std::string bytes_after(const nlohmann::json& line);

  /// Returns what the program writes for people, until that ends or the time has passed.
  std::string read_log(std::chrono::milliseconds at_most);
  [[noreturn]] void refuse(const std::string& expected) const;
  child& program() { return *program_; }

 private:
  /// Returns the events of `watched`, once there are any.
  short wait_for(int watched, short events, int also_readable = -1);
  std::string take_log();
  std::size_t read_some(std::span<char> into);
  void read_exactly(std::span<std::byte> into);
  [[nodiscard]] int from() const { return uses_socket_ ? socket_.number() : program_->out(); }
  [[nodiscard]] int to() const { return uses_socket_ ? socket_.number() : program_->in(); }

  options how_;
  std::unique_ptr<child> program_;
  bool uses_socket_ = false;
  descriptor socket_;
  std::string unread_;
  std::chrono::steady_clock::time_point last_line_ = std::chrono::steady_clock::now();
};

}  // namespace starling::actors
