#include <doctest/doctest.h>
#include <malloc.h>

#include "actors/network/host/bulk/bulk_receiver.hpp"
#include "actors/network/host/bulk/bulk_sender.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "tests/actors/network/host/bulk/bulk_letters.hpp"

// What a host remembers of the models that pass between it and another.

namespace {

using namespace starling;
using namespace bulk_letters;
using actors::tensors_kept_max;

constexpr std::size_t mib = std::size_t{1} << 20U;

std::size_t bytes_in_use() {
  const auto now = mallinfo2();
  return now.uordblks + now.hblkhd;
}

TEST_CASE("tensors of three rounds are kept, never more than may wait for a host") {
  CHECK(tensors_kept_max(2 * mib, 5, 128 * mib) == 30 * mib);
  CHECK(tensors_kept_max(100 * mib, 5, 128 * mib) == 128 * mib);
  CHECK(tensors_kept_max(1000, 2, 128 * mib) == 4 * mib);
  CHECK(tensors_kept_max(1000, 2, mib) == mib);
  CHECK(tensors_kept_max(2 * mib, 0, 128 * mib) == 6 * mib);
  CHECK(tensors_kept_max(0, 5, 128 * mib) == 128 * mib);  // nobody knows how large they are
}

TEST_CASE("after a thousand rounds a host has no more in memory than after fifty") {
  constexpr std::size_t elements = 100'000;
  constexpr std::size_t members = 2;
  const auto kept = tensors_kept_max(elements * sizeof(float), members, 128 * mib);
  actors::bulk_sender sender(kept);
  actors::bulk_receiver receiver(kept);
  std::size_t settled = 0;
  std::size_t arrived = 0;
  const auto before = bytes_in_use();
  for (std::size_t round = 1; round <= 1000; ++round) {
    for (std::size_t member = 0; member < members; ++member) {
      const auto model = large(elements, static_cast<float>(members * round + member));
      for (auto& part : sender.cut(update(model))) {
        auto* piece = std::get_if<messages::chunk>(&part);
        auto out = piece != nullptr ? receiver.take(std::move(*piece))
                                    : receiver.take(std::move(std::get<messages::outline>(part)));
        CHECK(out.missing.chunks.empty());
        arrived += out.letters.size();
      }
    }
    if (round == 50) settled = bytes_in_use();
  }
  CHECK(arrived == 1000 * members);
  CHECK(bytes_in_use() <= settled + elements * sizeof(float));
  CHECK(bytes_in_use() <= before + 3 * kept);
}

}  // namespace
