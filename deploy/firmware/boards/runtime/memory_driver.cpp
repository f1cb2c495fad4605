#include "deploy/firmware/boards/runtime/memory_driver.hpp"

#include <cstdint>
#include <cstring>

#include "deploy/firmware/boards/board.hpp"

// The linker script defines these.
extern "C" {
extern char data_start[], data_end[], data_in_flash[], bss_end[], identity_start[];
extern const std::uint32_t stack_worst;
}

namespace starling::board {

void initialize_ram() {
  std::memcpy(data_start, data_in_flash, static_cast<std::size_t>(data_end - data_start));
  std::memset(data_end, 0, static_cast<std::size_t>(bss_end - data_end));
}

const void* identity_page() {
  return identity_start;
}

std::size_t static_ram_bytes() {
  return static_cast<std::size_t>(bss_end - data_start);
}

std::size_t worst_stack_bytes() {
  return stack_worst;
}

}  // namespace starling::board
