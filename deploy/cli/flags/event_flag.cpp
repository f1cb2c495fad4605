#include "deploy/cli/flags/event_flag.hpp"

#include "deploy/library/process/event_writer_driver.hpp"

namespace starling::deploy {

namespace {

std::function<void(const run_event&)> write_event;

}  // namespace

void add_events_flag(CLI::App& command) {
  const auto open = [](int descriptor) {
    try {
      write_event = event_writer(descriptor);
    } catch (const std::invalid_argument& error) {
      throw CLI::ValidationError("--events", error.what());
    }
  };
  command
      .add_option_function<int>(
          "--events", open,
          "Write typed events as JSON lines to this open file descriptor. See "
          "`docs/reference/events.md`")
      ->check(whole_number(0, 1'000'000))
      ->type_name("N");
}

void emit_event(const run_event& event) {
  if (write_event) write_event(event);
}

bool emits_events() {
  return static_cast<bool>(write_event);
}

void emit_failure(const std::string& text, attribution why) {
  emit_event({.what = run_event::kind::ended, .why = std::move(why), .text = text});
}

}  // namespace starling::deploy
