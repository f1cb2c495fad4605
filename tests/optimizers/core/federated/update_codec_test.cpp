#include "optimizers/core/federated/update_codec.hpp"

#include <doctest/doctest.h>

#include "tests/optimizers/core/federated/lines.hpp"

using namespace lines;
using starling::messages::parse_chain;

TEST_CASE("what an update leaves out goes with a later one") {
  const update_codec codec(parse_chain("top_k:0.5").value(), 1);
  const auto one =
      with_error_feedback(make_learner(half_way, to_four_and_eight(), {}), codec, {1, 2}, {});
  const auto heard = [&](std::uint64_t r) {
    const auto said = one->propose({r});
    return update_codec::unpack(codec.pack(said.parameters, said.base, {}, {r}), said.base);
  };
  CHECK(heard(1) == line(0, 4));  // each update is (2, 4)
  CHECK(heard(2) == line(4, 0));
  CHECK(heard(3) == line(0, 8));
}

TEST_CASE("a proposal carries the packed update that its residual was computed from") {
  const update_codec codec(parse_chain("top_k:0.5").value(), 1);
  const auto one =
      with_error_feedback(make_learner(half_way, to_four_and_eight(), {}), codec, {1, 2}, {});
  auto said = one->propose({1});
  CHECK(said.packed == codec.pack(said.parameters, said.base, {}, {1}));
  CHECK(codec.pack(said.packed, said.base, {}, {1}).same_storage(said.packed));
  CHECK(said.packed_from.same_storage(said.parameters));
  said.parameters.mutate()[0] = 9;
  CHECK_FALSE(said.packed_from.same_storage(said.parameters));
}

TEST_CASE("an update that changes nothing costs a few bytes") {
  const tensor model(std::vector<float>(100'000, 1));
  const auto packed = update_codec(parse_chain("int4").value(), 1).pack(model, model, {}, {1});
  CHECK(packed.bytes().size() < 100);
  CHECK(update_codec::unpack(packed, model) == model);
  CHECK(update_codec::unpack(packed, line(0, 0)) == packed);  // and the round refuses that
}
