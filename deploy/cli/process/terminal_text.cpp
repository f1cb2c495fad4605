#include "deploy/cli/process/terminal_text.hpp"

#include <iostream>
#include <string>
#include <string_view>

#include <unistd.h>

#include "deploy/report/figures/figures.hpp"

namespace starling::deploy {

namespace {

/// Holds no text between calls, so it is as thread-safe as the buffer behind it.
class control_filter final : public std::streambuf {
 public:
  explicit control_filter(std::streambuf* target) : target_(target) {}
  [[nodiscard]] std::streambuf* target() const { return target_; }

 private:
  std::streamsize xsputn(const char* text, std::streamsize count) override {
    const auto shown = printable_lines({text, static_cast<std::size_t>(count)}, "\n\t");
    return target_->sputn(shown.data(), std::ssize(shown)) == std::ssize(shown) ? count : 0;
  }
  int_type overflow(int_type letter) override {
    if (letter == traits_type::eof()) return traits_type::not_eof(letter);
    const char byte = traits_type::to_char_type(letter);
    if (letter >= 0x80) return target_->sputc(byte);  // part of a UTF-8 sequence
    return xsputn(&byte, 1) == 1 ? letter : traits_type::eof();
  }
  int sync() override { return target_->pubsync(); }

  std::streambuf* target_;
};

std::streambuf* behind_filter(const std::ostream& stream) {
  const auto* filter = dynamic_cast<const control_filter*>(stream.rdbuf());
  return filter == nullptr ? stream.rdbuf() : filter->target();
}

}  // namespace

void filter_terminal_output() {
  // Never destroyed: the standard streams outlive all statics.
  static auto* const errors = new control_filter(std::cerr.rdbuf());
  static auto* const results = new control_filter(std::cout.rdbuf());
  std::cerr.rdbuf(errors);
  if (isatty(STDOUT_FILENO) == 1) std::cout.rdbuf(results);
}

std::ostream& unfiltered_stderr() {
  static std::ostream stream(nullptr);
  stream.rdbuf(behind_filter(std::cerr));
  return stream;
}

std::ostream& unfiltered_stdout() {
  static std::ostream stream(nullptr);
  stream.rdbuf(behind_filter(std::cout));
  return stream;
}

}  // namespace starling::deploy
