#include "actors/core/aggregator/downlink.hpp"

#include <cmath>

#include "tests/actors/core/aggregator/vector_swarm.hpp"

namespace downlink_test {

using namespace vector_swarm;

constexpr std::size_t size = 4096;

/// A root with two children that wants to add the same vector in every round.
struct sender {
  explicit sender(const char* chain = "top_k:0.2+int4", std::size_t fragments = 1)
      : parts{fragments, size}, link({messages::parse_chain(chain).value(), parts, 2, 1}, model) {}

  void advance() {
    ++round;
    auto wanted = model;
    const auto values = wanted.mutate();
    for (auto i = parts.begin(round); i < parts.begin(round) + parts.size(round); ++i) {
      values[i] += step.values()[i];
    }
    model = link.advance(model, wanted, round);
  }
  optimizers::model_changes changes(std::size_t child) {
    return optimizers::unpack_changes(link.changes_for(child).value()).value();
  }

  tensor initial = random_vector(size, 1);
  tensor step = random_vector(size, 2);
  tensor model = initial;
  round_number round;
  optimizers::fragments parts;
  actors::downlink link;
};

TEST_CASE("a child gets the changes since its last update, and with them the root's bits") {
  for (const std::size_t fragments : {1U, 3U}) {
    sender root("top_k:0.2+int4", fragments);
    auto own = root.initial;
    for (std::size_t rounds = 1; rounds <= 4; ++rounds) {
      root.advance();
      CHECK(root.changes(0).steps.size() == 1);
      own = optimizers::apply_changes(root.changes(0), own).value();
      CHECK(own == root.model);
      root.link.confirm(0);
      CHECK(root.changes(0).steps.empty());
      CHECK(root.changes(1).steps.size() == rounds);
      CHECK(optimizers::apply_changes(root.changes(1), root.initial).value() == root.model);
    }
  }
}

TEST_CASE("what a change leaves out is sent later") {
  sender root;
  constexpr int rounds = 100;
  for (int i = 0; i < rounds; ++i) root.advance();
  float largest = 0;
  for (std::size_t i = 0; i < size; ++i) {
    const float exact = root.initial.values()[i] + rounds * root.step.values()[i];
    largest = std::max(largest, std::abs(root.model.values()[i] - exact));
  }
  // A fifth is sent each round, so a residual is sent before it reaches five of the largest steps.
  // Without error feedback it would be 40.
  CHECK(largest < 5 * 0.5F);
}

TEST_CASE("a child that lacks more than a model's bytes, or holds an unknown model, gets none") {
  sender root;
  for (int i = 0; i < 20; ++i) root.advance();
  CHECK_FALSE(root.link.changes_for(0));
  root.link.confirm(0);
  const auto before = root.model;
  root.advance();
  root.link.correct(0, {root.initial.digest()});
  CHECK_FALSE(root.link.changes_for(0));
  root.link.correct(0, {before.digest()});
  CHECK(root.changes(0).steps.size() == 1);
}

TEST_CASE("children that lack the same changes share one tensor") {
  sender root;
  root.advance();
  CHECK(root.link.changes_for(0)->same_storage(*root.link.changes_for(1)));
}

TEST_CASE("a change that cannot be compressed makes the exact model, which goes whole") {
  sender root("fp16");
  auto wanted = root.model;
  wanted.mutate()[0] = 1e30F;
  CHECK(root.link.advance(root.model, wanted, {1}) == wanted);
  CHECK_FALSE(root.link.changes_for(0));
}

TEST_CASE("an inner aggregator passes on the changes that it has received") {
  sender root;
  sender inner;
  for (int i = 0; i < 3; ++i) {
    root.advance();
    inner.link.append(root.changes(0));  // each time from the first change on
  }
  CHECK(inner.changes(0).steps.size() == 3);
  CHECK(optimizers::apply_changes(inner.changes(0), root.initial).value() == root.model);
  inner.link.replace(root.step);
  CHECK_FALSE(inner.link.changes_for(0));
}

}  // namespace downlink_test
