#include "tests/integration/firmware/sdk/stand_in.h"

#include <array>
#include <charconv>
#include <cstring>

#include "deploy/firmware/boards/board.hpp"

namespace board = starling::board;

// The board has already set up its only UART.
int uart_driver_install(int, int, int, int, void*, int) {
  return 0;
}
int uart_param_config(int, const uart_config_t*) {
  return 0;
}
int uart_set_pin(int, int, int, int, int) {
  return 0;
}

int uart_read_bytes(int, void* bytes, uint32_t, uint32_t) {
  const auto next = board::take();
  if (!next) return 0;
  *static_cast<std::byte*>(bytes) = *next;
  return 1;
}

int uart_write_bytes(int, const void* bytes, size_t size) {
  for (const std::byte next : std::span(static_cast<const std::byte*>(bytes), size))
    board::put(next);
  return static_cast<int>(size);
}

static bool entropy_enabled = false;
void bootloader_random_enable() {
  entropy_enabled = true;
}
void bootloader_random_disable() {
  entropy_enabled = false;
}
void esp_fill_random(void* bytes, size_t size) {
  if (!entropy_enabled || !board::entropy({static_cast<unsigned char*>(bytes), size}))
    esp_system_abort("no entropy");
}

void esp_system_abort(const char* message) {
  Serial.println(message);
  board::reset();
}

HardwareSerial Serial;
int HardwareSerial::read() {
  const auto next = board::take();
  return next ? std::to_integer<int>(*next) : -1;
}
size_t HardwareSerial::write(const uint8_t* bytes, size_t size) {
  return uart_write_bytes(0, bytes, size);
}
size_t HardwareSerial::println(const char* text) {
  const int size = uart_write_bytes(0, text, std::strlen(text));
  return size + uart_write_bytes(0, "\r\n", 2);
}

size_t HardwareSerial::print(const char* text) {
  return uart_write_bytes(0, text, std::strlen(text));
}
size_t HardwareSerial::println(int number) {
  std::array<char, 12> text{};
  std::to_chars(text.data(), &text.back(), number);
  return println(text.data());
}

/// Runs a sketch, unless the program has its own app_main.
[[gnu::weak]] void app_main() {
  setup();
  for (;; serve_radio()) loop();
}

void board::run() {
  app_main();
  reset();
}
