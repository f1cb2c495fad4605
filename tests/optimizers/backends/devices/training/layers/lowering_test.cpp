#include <doctest/doctest.h>

#include "tests/support/device_models.hpp"

TEST_CASE("activations in a product's epilogue have the processor's gradients" *
          doctest::test_suite("devices")) {
  support::check_stack({"dense 12", "gelu", "dense 12", "silu", "dense auto"});
}

TEST_CASE("dropout, lone activations and residual blocks are the processor's (small)" *
          doctest::test_suite("devices")) {
  support::check_stack({"dense 12", "residual", "dropout 0.3", "gelu", "dense 12", "end", "relu",
                        "residual", "dense 12", "relu", "end", "dense auto"},
                       {}, {.micro_batches = 2});
}

TEST_CASE("a linear layer whose gradient is a split sum is the processor's (small)" *
          doctest::test_suite("devices")) {
  support::check_stack({"linear 7", "dense auto"}, {.shape = {12, 13, 3}, .classes = 0});
}
