#include "tests/integration/firmware/sdk/stand_in.h"

#include "deploy/firmware/boards/board.hpp"
#include "deploy/firmware/boards/runtime/semihosting.hpp"

namespace board = starling::board;

namespace {

enum semihosting_call {
  open_file = 1,
  close_file = 2,
  write_file = 5,
  read_file = 6,
  seek_file = 10,
  length_of_file = 12
};

int on_file(semihosting_call operation, int handle, std::uintptr_t second = 0, size_t size = 0) {
  return board::semihosting::call(operation, {static_cast<std::uintptr_t>(handle), second, size});
}

void (*on_interrupt)() = nullptr;
bool is_receiving = false;
std::array<uint8_t, 255> received;
size_t received_size = 0;

uint8_t next_byte() {
  for (;;) {
    if (const auto next = board::take()) return std::to_integer<uint8_t>(*next);
  }
}

}  // namespace

FileSystem LittleFS;
File FileSystem::open(const char* path, const char* mode) {
  const std::uintptr_t binary_mode = *mode == 'r' ? 1 : *mode == 'w' ? 5 : 9;
  File file{board::semihosting::call(
      open_file, {reinterpret_cast<std::uintptr_t>(path + 1), binary_mode, strlen(path + 1)})};
  if (file && *mode == 'a')
    file.seek(on_file(length_of_file, file.handle));  // QEMU does not append
  return file;
}
bool FileSystem::exists(const char* path) {
  auto file = open(path, "r");
  const bool is_there = static_cast<bool>(file);
  file.close();
  return is_there;
}
bool File::seek(uint32_t position) {
  return on_file(seek_file, handle, position) == 0;
}
size_t File::read(uint8_t* bytes, size_t size) {
  return size - on_file(read_file, handle, reinterpret_cast<std::uintptr_t>(bytes), size);
}
size_t File::write(const uint8_t* bytes, size_t size) {
  return size - on_file(write_file, handle, reinterpret_cast<std::uintptr_t>(bytes), size);
}
void File::close() {
  if (handle >= 0) on_file(close_file, handle);
  handle = -1;
}

void SX1262::setPacketReceivedAction(void (*action)()) {
  on_interrupt = action;
}
int16_t SX1262::startReceive() {
  is_receiving = true;
  return RADIOLIB_ERR_NONE;
}
size_t SX1262::getPacketLength() {
  return received_size;
}
int16_t SX1262::readData(uint8_t* bytes, size_t size) {
  memcpy(bytes, received.data(), size);
  return RADIOLIB_ERR_NONE;
}
int16_t SX1262::transmit(const uint8_t* bytes, size_t size) {
  is_receiving = false;
  board::put(std::byte{0});
  board::put(static_cast<std::byte>(size));
  for (const uint8_t next : std::span(bytes, size)) board::put(std::byte{next});
  on_interrupt();
  return RADIOLIB_ERR_NONE;
}

void serve_radio() {
  if (!is_receiving || next_byte() != 0) return;
  received_size = next_byte();
  for (size_t i = 0; i < received_size; ++i) received[i] = next_byte();
  on_interrupt();
}
