#include <doctest/doctest.h>

#include <algorithm>
#include <limits>
#include <numeric>
#include <stdexcept>
#include <vector>

#include "messages/types/blake3.hpp"
#include "messages/types/tensor.hpp"

namespace {

using starling::messages::blake3;
using starling::messages::tensor;

constexpr std::size_t chunk_elements = tensor::chunk_bytes / sizeof(float);

tensor counting(std::size_t size) {
  tensor out(size);
  const auto values = out.mutate();
  std::iota(values.begin(), values.end(), 0.0F);
  return out;
}

std::vector<tensor::hash> hashed_anew(const tensor& of) {
  std::vector<tensor::hash> hashes;
  for (auto rest = of.bytes(); !rest.empty();) {
    const auto size = std::min(rest.size(), tensor::chunk_bytes);
    hashes.push_back(blake3(rest.first(size)));
    rest = rest.subspan(size);
  }
  return hashes;
}

TEST_CASE("an aligned slice is a view that outlives its tensor, and another is a copy") {
  auto whole = counting(100);
  const auto view = whole.slice(16, 50);
  const auto inner = view.slice(16, 3);
  CHECK(view.values().data() == whole.values().data() + 16);
  CHECK(inner.same_storage(whole.slice(32, 3)));
  CHECK_FALSE(inner.same_storage(whole.slice(32, 4)));
  CHECK(whole.slice(0, 100).same_storage(whole));
  CHECK(whole.slice(5, 20).values().data() != whole.values().data() + 5);
  CHECK(whole.slice(5, 20).values()[0] == 5);
  CHECK(whole.slice(100, 0).empty());
  CHECK_THROWS_AS(static_cast<void>(whole.slice(96, 5)), std::out_of_range);
  whole = {};
  CHECK(inner.values()[2] == 34);
}

TEST_CASE("a slice of float64 has its elements") {
  std::vector<double> numbers(20'000);
  std::iota(numbers.begin(), numbers.end(), 0.0);
  const tensor whole{std::span<const double>(numbers)};
  CHECK(whole.slice(32, 2).doubles()[1] == 33);
  CHECK(whole.chunk_hashes() == hashed_anew(whole));
}

TEST_CASE("writing to a view or to its tensor changes no other") {
  auto whole = counting(100);
  auto view = whole.slice(16, 16);
  const auto other = whole.slice(16, 16);
  view.mutate()[0] = -1;
  whole.mutate()[17] = -2;
  CHECK(whole.values()[16] == 16);
  CHECK(other.values()[0] == 16);
  CHECK(other.values()[1] == 17);
}

TEST_CASE("a view is finite whatever lies outside it") {
  auto whole = counting(64);
  whole.mutate()[40] = std::numeric_limits<float>::infinity();
  CHECK(whole.slice(0, 32).all_finite());
  CHECK_FALSE(whole.all_finite());
  CHECK(whole.slice(0, 32).all_finite());
  CHECK_FALSE(whole.slice(32, 32).all_finite());
}

TEST_CASE("chunk hashes are those of the bytes, also of a view and after a change") {
  auto whole = counting(2 * chunk_elements + 7);
  for (const auto& one : {tensor(), counting(3), whole, whole.slice(16, chunk_elements + 1)}) {
    CHECK(one.chunk_hashes() == hashed_anew(one));
    CHECK(one.digest() == tensor(one.values()).digest());
  }
  const auto before = whole.digest();
  whole.mutate().back() = -1;
  CHECK(whole.chunk_hashes() == hashed_anew(whole));
  CHECK(whole.digest() != before);
}

TEST_CASE("a range is not hashed again, by whichever view") {
  const auto whole = counting(3 * chunk_elements);
  const std::vector<tensor::hash> marked{{std::byte{1}}, {std::byte{2}}, {std::byte{3}}};
  whole.assume_chunk_hashes(marked);
  CHECK(whole.chunk_hashes() == marked);
  CHECK(whole.slice(chunk_elements, chunk_elements).chunk_hashes() == std::vector{marked[1]});
  CHECK_THROWS_AS(whole.assume_chunk_hashes(std::span(marked).first(2)), std::logic_error);
}

}  // namespace
