// The gateway's KISS framing as a filter.
//
// Usage: kiss_codec encode   one packet on the standard input, and its frame on the output
//        kiss_codec decode   frames on the standard input, and each packet as a line in hexadecimal

#include <iostream>
#include <iterator>

#include "messages/types/octets.hpp"
#include "transports/framing/kiss.hpp"

int main(int count, char** arguments) {
  using namespace starling;
  if (count != 2) return 2;
  const std::string text(std::istreambuf_iterator<char>(std::cin), {});
  const auto input = std::as_bytes(std::span(text));
  if (std::string_view(arguments[1]) == "encode") {
    for (const auto next : transports::kiss_frame(input)) std::cout.put(static_cast<char>(next));
    return 0;
  }
  transports::kiss_reader reader;
  for (const auto next : input) {
    if (reader.take(next)) std::cout << messages::to_hex(reader.packet()) << '\n';
  }
  return reader.damaged() == 0 ? 0 : 1;
}
