// Whatever ranges come in whatever order, a pull yields only what was announced, in order.
// Four bytes are one event: the sender, the range's index, which range is really sent, and a wait.

#include "actors/exchange/ranges/range_pull.hpp"

#include <chrono>
#include <cstdint>
#include <numeric>

#include "tests/fuzz/require.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling;
  using namespace std::chrono_literals;
  constexpr actors::range_layout layout{50, 16};
  messages::tensor update(layout.elements);
  const auto values = update.mutate();
  std::iota(values.begin(), values.end(), 0.0F);
  std::vector<messages::range_hash> hashes;
  for (std::size_t i = 0; i < layout.count(); ++i)
    hashes.push_back({layout.of(update, i).digest()});
  messages::time_point now;
  actors::range_pull pull({layout, 2, 100ms, 300ms},
                          {{{{0}, {}, {}}, hashes}, {{{1}, {}, {}}, hashes}, {{{2}, update, {}}}},
                          now);
  for (; size >= 4 && pull.stalled(now).empty(); data += 4, size -= 4) {
    for (const auto& request : pull.requests(now)) {
      require(request.count > 0 && request.first + request.count <= pull.head() + 2);
    }
    require(pull.complete() || pull.next_deadline() > now);
    now += std::chrono::milliseconds(data[3]);
    if (pull.accept({data[0]}, data[1], layout.of(update, data[2] % layout.count()), now)) break;
    while (const auto ranges = pull.take(now)) {
      for (const auto& one : *ranges) require(one.parameters == layout.of(update, pull.head() - 1));
    }
  }
  return 0;
}
