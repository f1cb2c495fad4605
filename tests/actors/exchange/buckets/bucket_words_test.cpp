#include "actors/exchange/buckets/bucket_words.hpp"

#include <array>
#include <cmath>
#include <stdexcept>

#include "optimizers/core/gradient/integer_update.hpp"
#include "tests/actors/exchange/buckets/secure_swarm.hpp"

using namespace secure_swarm;

namespace {

actors::local_update change_by(std::array<float, 3> change) {
  const std::array base{1.0F, 1.0F, 1.0F};
  for (auto& one : change) one += 1;
  return {{1}, tensor(std::span<const float>(base)), tensor(std::span<const float>(change))};
}

}  // namespace

TEST_CASE(
    "an update beyond the range is counted and changes nothing; four at its end do not wrap") {
  const auto run = secure_plan(topology::star{}, 4, 1, {.range = 2});
  CHECK(actors::update_words(*run, {0}, change_by({0.25F, -100, std::nanf("")})).empty());
  CHECK(actors::update_words(*run, {0}, change_by({0.25F, -100, 0})) == std::vector{0, 0, 0});
  const auto update = change_by({0.25F, -2, 0});
  auto words = actors::update_words(*run, {0}, update);
  CHECK(run->counters->bucket_values_clipped == 1);
  for (auto& word : words) word = static_cast<std::int32_t>(std::int64_t{4} * word);
  const auto mean = actors::mean_model(update.base, words, 4, actors::word_unit(*run, {1}));
  CHECK(mean == change_by({0.25F, -2, 0}).parameters);
}

TEST_CASE("a run that release 0.5.0 has stored goes on clipping, and a later one does not") {
  const auto run = secure_plan(topology::star{}, 4, 1, {.range = 2});
  const auto at_end = actors::update_words(*run, {0}, change_by({0.25F, -2, 0}));
  auto stored = std::make_shared<actors::checkpoint>();
  run->resumed = stored;
  CHECK(actors::update_words(*run, {0}, change_by({0.25F, -100, 0})) == at_end);
  stored->notes[actors::unclipped_sums_note] = "yes";
  CHECK(actors::update_words(*run, {0}, change_by({0.25F, -100, 0})) == std::vector{0, 0, 0});
}

TEST_CASE("a running statistic has a second word, and is not clipped") {
  auto run = secure_plan(topology::star{}, 4, 1, {.range = 2});
  run->running_statistics = {1, 2};
  run->wide_statistics = true;
  const auto update = change_by({2, -5937.25F, 0.5F});
  auto words = actors::update_words(*run, {0}, update);
  REQUIRE(words.size() == actors::word_count(*run, update.base, {1}));
  for (auto& word : words) word = static_cast<std::int32_t>(std::int64_t{4} * word);
  CHECK(actors::mean_model(*run, update.base, words, 4, {1}) ==
        change_by({2, -5937.25F, 0.5F}).parameters);
}

TEST_CASE("an update of another shape than its base gives no words") {
  const auto run = secure_plan(topology::star{}, 4, 1);
  CHECK(actors::update_words(*run, {0}, {{1}, tensor(3), tensor(2)}).empty());
}

TEST_CASE("an adversary ignores the range, and its random words follow from the seed") {
  auto run = secure_plan(topology::star{}, 4, 1, {.range = 2});
  run->options.adversaries.count = 1;
  const auto update = change_by({5, 0, 0});
  CHECK(actors::update_words(*run, {3}, update)[0] * actors::word_unit(*run, {1}) == 5);
  run->options.adversaries.in_bucket = bucket_attack::random_words;
  const auto words = actors::update_words(*run, {3}, update);
  CHECK(words[1] != words[2]);
  CHECK(words == actors::update_words(*run, {3}, update));
  CHECK(actors::update_words(*run, {2}, update)[1] == 0);
}

TEST_CASE("with shared noise the learner's integers are masked as they are, or not at all") {
  auto run = secure_plan(topology::star{}, 4, 1);
  run->options.privacy.shared_noise = true;
  run->shared_noise_unit = [](round_number) { return -0.5; };
  auto update = change_by({9, 9, 9});
  CHECK_THROWS_AS(static_cast<void>(actors::update_words(*run, {0}, update)), std::logic_error);
  const std::vector<std::int32_t> exact{1, -2, 3};
  update.exact =
      std::make_shared<optimizers::integer_update>(optimizers::integer_update{exact, -0.5});
  CHECK(actors::update_words(*run, {0}, update) == exact);
  run->shared_noise_unit = [](round_number) { return -0.25; };
  CHECK_THROWS_AS(static_cast<void>(actors::update_words(*run, {0}, update)), std::logic_error);
}
