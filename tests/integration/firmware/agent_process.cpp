// The firmware's agent as a process whose serial line is its standard input and output. It holds
// samples of two inputs, whose class is the sign of the first.
//
// Usage: agent_process IDENTITY_PAGE

#include <fstream>
#include <iostream>

#include <sodium/randombytes.h>

#include "actors/edge/agent/agent_device.hpp"

int main(int count, char** arguments) {
  using namespace starling;
  constexpr auto parameters = messages::embedded_min.parameters_max;
  using device = actors::agent_device<messages::embedded_min, parameters>;
  messages::agent_identity page;
  if (count != 2 || !std::ifstream(arguments[1]).read(reinterpret_cast<char*>(&page), sizeof page))
    return 2;
  messages::agent_nonce entropy;
  randombytes_buf(entropy.data(), entropy.size());
  static actors::agent_memory<parameters> memory;
  static device board(device::link_key_of(page).value(), page.signing_seed, entropy, memory);
  for (int i = 0; i < 50; ++i) {
    const int label = i % 2;
    board.member.observe(std::array{static_cast<std::byte>(label),
                                    static_cast<std::byte>(label == 0 ? 32 : -32),
                                    static_cast<std::byte>(i % 7 * 4)});
  }
  for (char next = 0; std::cin.get(next); std::cout.flush()) {
    board.hear(static_cast<std::byte>(next), false,
               [](std::byte b) { std::cout.put(static_cast<char>(b)); });
  }
}
