#include "optimizers/core/machine/blas_buffers.hpp"

#include <doctest/doctest.h>

TEST_CASE("under a ulimit only as many threads call BLAS as have a buffer") {
  using starling::optimizers::reserve_blas_buffers;
  constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20U;
  CHECK(*reserve_blas_buffers(8, {100 * mebibyte, "the machine's free memory"}) == 8);
  CHECK_FALSE(reserve_blas_buffers(8, {100 * mebibyte, "ulimit -v"}));
  CHECK(*reserve_blas_buffers(8, {600 * mebibyte, "ulimit -v"}) == 2);
  CHECK(*reserve_blas_buffers(8, {10 * mebibyte, "ulimit -v"}) == 2);  // those are still mapped
}
