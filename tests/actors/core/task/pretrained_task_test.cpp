#include "actors/core/task/pretrained_task.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "actors/core/swarm/prepare.hpp"
#include "optimizers/inference/model_loader.hpp"
#include "tests/support/tiny_gpt2.hpp"

using namespace starling;

namespace {

swarm_options fine_tuning() {
  swarm_options o;
  o.nodes = 2;
  o.topology = topology::mesh{};
  o.model = model::pretrained{support::gpt2_vectors() / "model"};
  o.data =
      dataset::text{.path = support::source_folder() / "examples/gpt2/texts/ant.txt", .length = 8};
  return o;
}

std::string key_that_is_blamed(const swarm_options& o) {
  try {
    actors::prepare(o, {});
  } catch (const invalid_swarm& e) {
    return e.key();
  }
  return {};
}

}  // namespace

TEST_CASE("a swarm with a pretrained model begins with its weights and its tokens") {
  const auto model = optimizers::read_trained_model(support::gpt2_vectors() / "model").value();
  const auto ready = actors::prepare(fine_tuning(), {});
  CHECK(std::ranges::equal(ready.run.initial.values(), model.parameters.values()));
  CHECK(ready.data.train->classes == 300);
  CHECK(ready.data.train->inputs[0] == static_cast<float>(model.words.tokens_of("Query")[0]));
}

TEST_CASE("a swarm that does not fit its pretrained model is rejected with the key") {
  auto o = fine_tuning();
  std::get<dataset::text>(o.data).vocabulary = 280;
  CHECK(key_that_is_blamed(o) == "data.vocabulary");
  o = fine_tuning();
  std::get<dataset::text>(o.data).tokenizer = support::gpt2_vectors();
  CHECK(key_that_is_blamed(o) == "data.tokenizer");
  o.model = model::pretrained{};
  CHECK(key_that_is_blamed(o) == "model.folder");
}
