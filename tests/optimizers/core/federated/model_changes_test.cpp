#include "optimizers/core/federated/model_changes.hpp"

#include <doctest/doctest.h>

#include <cstring>

#include "messages/compression/compress.hpp"
#include "optimizers/core/federated/update_codec.hpp"

namespace model_changes_test {

using namespace starling::optimizers;
using starling::messages::tensor;

tensor model_of(std::vector<float> values) {
  return tensor(std::span<const float>(values));
}

model_change step_to(const tensor& result, std::uint64_t first, std::vector<float> added) {
  const auto bytes = starling::messages::compress(model_of(std::move(added)), {}).value();
  model_change step{first, std::vector<std::uint8_t>(bytes.size()), {result.digest()}};
  std::memcpy(step.bytes.data(), bytes.data(), bytes.size());
  return step;
}

struct two_steps {
  tensor first = model_of({1, 2, 3});
  tensor second = model_of({2, 3, 4});
  tensor third = model_of({2, 3, 9});
  model_changes changes{{first.digest()}, {step_to(second, 0, {1, 1, 1}), step_to(third, 2, {5})}};
};

TEST_CASE_FIXTURE(two_steps, "changes lead to the last model from any model on their way") {
  const auto received = unpack_changes(pack_changes(changes)).value();
  for (const auto& own : {first, second, third}) {
    CHECK(apply_changes(received, own).value() == third);
  }
  CHECK(first == model_of({1, 2, 3}));
}

TEST_CASE_FIXTURE(two_steps, "changes of another model fail with the digest of one's own") {
  const auto other = model_of({1, 2, 4});
  CHECK(apply_changes(changes, other).error() == model_digest{other.digest()});
}

TEST_CASE_FIXTURE(two_steps, "unusable changes fail with no digest") {
  SUBCASE("another result") {
    changes.steps[1].result = {model_of({0}).digest()};
  }
  SUBCASE("beyond the end") {
    changes.steps[0].first = 1;
  }
  SUBCASE("far beyond the end") {
    changes.steps[1].first = UINT64_MAX;
  }
  SUBCASE("cut") {
    changes.steps[0].bytes.pop_back();
  }
  CHECK(apply_changes(changes, first).error() == model_digest{});
}

TEST_CASE_FIXTURE(two_steps, "only a packed list of at most model_changes_max steps unpacks") {
  CHECK_FALSE(unpack_changes(first));
  CHECK_FALSE(unpack_changes(tensor_of_bytes({})));
  changes.steps.resize(model_changes_max);
  CHECK(unpack_changes(pack_changes(changes)));
  changes.steps.emplace_back();
  CHECK_FALSE(unpack_changes(pack_changes(changes)));
}

}  // namespace model_changes_test
