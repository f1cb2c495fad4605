#include "optimizers/backends/devices/rules/kernel_arithmetic.hpp"

#include <doctest/doctest.h>

#include <limits>
#include <string>
#include <variant>

#include "aggregation/catalogue/rules.hpp"
#include "aggregation/detection/detector.hpp"
#include "optimizers/core/server/server_step.hpp"
#include "tests/optimizers/backends/devices/rules/drawn_rows.hpp"

namespace {

using namespace drawn_rows;
namespace aggregation = starling::aggregation;
namespace messages = starling::messages;
namespace optimizers = starling::optimizers;
using starling::aggregation_options;
using starling::before;
using contributions = std::vector<messages::contribution>;

struct round_case {
  std::size_t rows = 13;
  std::size_t columns = 131;
  kind of = kind::plain;
  bool has_origin = true;
  bool has_marks = false;
  bool has_nan = false;
};

contributions drawn_round(random_source& random, const round_case& how) {
  contributions all;
  for (std::uint32_t i = 0; i < how.rows; ++i) {
    all.push_back({.sender = {i},
                   .parameters = row(random, how.columns, how.of),
                   .samples = {10 + i},
                   .weight = i == 5 ? 0 : 1 + i * 0.37,
                   .score = random.normal()});
  }
  if (how.has_nan) {
    all[1].parameters.mutate().back() = std::numeric_limits<float>::quiet_NaN();
  }
  return all;
}

/// Every fourth stays on the host, as those of attackers and of other hosts do.
contributions mostly_on(gpu::device& on, contributions all) {
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (i % 4 != 0) all[i].parameters = only_on(on, all[i].parameters);
  }
  return all;
}

/// All numbers of a result but its parameters.
std::vector<double> numbers_of(const messages::combination& result,
                               const aggregation::account& counted) {
  std::vector<double> all{result.score, static_cast<double>(result.samples.value)};
  for (const auto& one : result.judgements) {
    all.append_range(std::array{static_cast<double>(one.peer.value),
                                static_cast<double>(std::to_underlying(one.why)), one.measured,
                                one.limit});
  }
  all.append_range(result.weights);
  all.append_range(counted.shares);
  return all;
}

/// A rule with state has three rounds, of which the last is resumed from a checkpoint.
void check_rule(gpu::device& on, const aggregation_options& options, const round_case& how) {
  auto here = aggregation::make_rule(options).value();
  auto there = aggregation::make_rule(options).value();
  const std::string name(here->name());
  INFO(name, ", kind ", how.of, ", origin ", how.has_origin, ", marks ", how.has_marks);
  random_source random(how.columns + std::to_underlying(how.of));
  for (std::uint64_t round = 0; round < (here->carries_state() ? 3U : 1U); ++round) {
    if (round == 2) REQUIRE(there->recall(there->memory().value_or(std::vector<std::byte>())));
    const auto all = drawn_round(random, how);
    aggregation::account wanted_shares{.sampled = 50}, found_shares{.sampled = 50};
    aggregation::round_context context{
        .byzantine = 2,
        .origin = how.has_origin ? row(random, how.columns, how.of) : tensor(),
        .trusted = messages::node_id{2},
        .seed = round,
        .counted = &wanted_shares,
        .changes_marked = how.has_marks,
        .revised = how.has_marks};
    const auto wanted = here->combine(all, context);
    context.origin = only_on(on, context.origin);
    context.counted = &found_shares;
    const auto downloads = on.usage().tensors_downloaded;
    const auto found = there->combine(mostly_on(on, all), context);
    REQUIRE(wanted);
    REQUIRE(found);
    CHECK(found->parameters.all_finite());
    CHECK(on.usage().tensors_downloaded == downloads);
    CHECK(found->parameters == wanted->parameters);
    CHECK(numbers_of(*found, found_shares) == numbers_of(*wanted, wanted_shares));
  }
  CHECK(there->memory() == here->memory());
}

std::vector<starling::rule::options> built_in_rules() {
  std::vector<starling::rule::options> all{starling::rule::geometric_median{2, 3},
                                           starling::rule::centered_clipping{1e39, 3},
                                           starling::rule::dnc{2, 3, 40}};
  for (const std::string& name : aggregation::rule_names()) {
    const auto options = aggregation::rule_options_by_name(name, 2).value();
    if (!std::holds_alternative<starling::rule::registered>(options)) all.push_back(options);
  }
  return all;
}

TEST_CASE("every rule has the processor's bits on a device, and downloads no model" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    for (const auto& rule : built_in_rules()) {
      for (const kind of : kinds) {
        check_rule(*on, {.rule = rule}, {.of = of});
        check_rule(*on, {.rule = rule},
                   {.rows = 14,
                    .columns = 7,
                    .of = of,
                    .has_origin = false,
                    .has_marks = true,
                    .has_nan = true});
      }
    }
  }
}

TEST_CASE("every rule has the processor's bits on a device behind every pre-step" *
          doctest::test_suite("devices")) {
  const std::vector<std::vector<before>> steps{
      {before::nnm}, {before::bucketing}, {before::clipping}, {before::arc, before::nnm}};
  for (const auto& on : support::devices()) {
    std::size_t turn = 0;
    for (const auto& rule : built_in_rules()) {
      for (const auto& first : steps) {
        // Enough rows for mixtures by the sums of subsets.
        const std::size_t rows = first.front() == before::bucketing ? 27 : 14;
        for (const bool has_marks : {false, true}) {
          ++turn;
          check_rule(*on, {.before = first, .norm_max = 3, .rule = rule},
                     {.rows = rows,
                      .of = kinds.at(turn % kinds.size()),
                      .has_origin = turn % 3 != 0,
                      .has_marks = has_marks,
                      .has_nan = turn % 7 == 0});
        }
      }
    }
  }
}

TEST_CASE("rules that mix, scale and sample rows have the processor's bits (small)" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    for (const char* name : {"mean", "median", "fltrust", "sign_guard", "dnc"}) {
      check_rule(
          *on,
          {.before = {before::nnm}, .rule = aggregation::rule_options_by_name(name, 2).value()},
          {.rows = 9, .columns = 21, .has_marks = true});
    }
  }
}

TEST_CASE("krum proves an estimate among equal rows without downloading them" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    random_source random(3);
    auto all = drawn_round(random, {.rows = 7, .columns = 65'539});
    for (std::size_t i = 1; i < 3; ++i) all[i].parameters = tensor(all[0].parameters.values());
    const auto krum =
        aggregation::make_rule(starling::rule::options(starling::rule::krum{})).value();
    const auto found = krum->combine(mostly_on(*on, all), 1);
    const auto wanted = krum->combine(all, 1);
    CHECK(on->usage().tensors_downloaded == 0);
    REQUIRE(found);
    CHECK(found->parameters == wanted->parameters);
    CHECK(numbers_of(*found, {}) == numbers_of(*wanted, {}));
  }
}

TEST_CASE("detectors find the same on a device, and only a rule that reads floats downloads" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    random_source random(4);
    const auto all = drawn_round(random, {.of = kind::all_scales});
    const auto moved = mostly_on(*on, all);
    const aggregation::round_context context{.byzantine = 2};
    aggregation::gathering here(all, context), there(moved, context);
    for (const auto which : {starling::detector::distance, starling::detector::spectral}) {
      const auto detector = aggregation::make_detector(which);
      CHECK(std::ranges::equal(detector->examine(there), detector->examine(here),
                               [](const auto& a, const auto& b) {
                                 return a.measured == b.measured && a.limit == b.limit;
                               }));
    }
    CHECK(on->usage().tensors_downloaded == 0);
    CHECK(there.rows(std::array<std::size_t, 1>{3}).stored.at(0)[9] == here.rows().stored[3][9]);
    CHECK(on->usage().tensors_downloaded == 1);
    CHECK(there.rows().stored.at(6)[130] == here.rows().stored[6][130]);
  }
}

TEST_CASE("rows that are all on the host stay there") {
  const auto on = support::idle_device();
  random_source random(5);
  const auto all = drawn_round(random, {});
  const aggregation::round_context context{.origin = gpu::uploaded(*on, all[0].parameters)};
  const auto rule =
      aggregation::make_rule(starling::rule::options(starling::rule::centered_clipping{})).value();
  CHECK(rule->combine(all, context)->parameters.device().storage == nullptr);
  CHECK(on->usage().launches == 0);
}

TEST_CASE("a device without doubles runs the rules that need none, and is named for the others" *
          doctest::test_suite("devices")) {
  for (const auto& real : support::devices()) {
    const auto on = std::make_shared<lesser_device>(real);
    on->told.name = "the small chip";
    on->told.has_doubles = false;
    random_source random(6);
    const auto all = mostly_on(*on, drawn_round(random, {}));
    for (const auto& options : built_in_rules()) {
      const auto rule = aggregation::make_rule(options).value();
      const aggregation::round_context context{.byzantine = 2, .trusted = messages::node_id{2}};
      INFO(std::string(rule->name()));
      if (rule->traits().needs_doubles) {
        CHECK_THROWS_WITH_AS(std::ignore = rule->combine(all, context),
                             doctest::Contains("the small chip has no doubles"), gpu::device_error);
      } else {
        CHECK(rule->combine(all, context));
      }
    }
  }
}

std::vector<std::shared_ptr<const optimizers::server_step>> server_steps() {
  namespace server = starling::server;
  std::vector steps{optimizers::make_sharded_step({})};
  for (const auto& options : std::vector<server::options>{
           server::plain{0.7F}, server::heavy_ball{}, server::nesterov{},
           server::adagrad{.beta1 = 0.3F}, server::adam{}, server::yogi{}}) {
    steps.push_back(optimizers::make_server_step(options));
  }
  return steps;
}

optimizers::server_memory through_checkpoint(optimizers::server_memory memory) {
  optimizers::state written;
  memory.exchange(written);
  const auto bytes = written.written();
  optimizers::state read(bytes);
  optimizers::server_memory restored;
  restored.exchange(read);
  return restored;
}

void check_server_step(gpu::device& on, const optimizers::server_step& step, kind of) {
  random_source random(7);
  tensor here = row(random, 301, of), there = here;
  optimizers::server_memory wanted, found;
  for (std::uint32_t round = 1; round <= 4; ++round) {
    if (round == 4) found = through_checkpoint(found);
    const tensor combined = row(random, here.size(), of);
    const auto downloads = on.usage().tensors_downloaded;
    found.steps = wanted.steps = round;
    here =
        step.next({.present = here, .combined = combined, .weight = 0.9, .round = {round}}, wanted);
    there = step.next(
        {.present = there, .combined = only_on(on, combined), .weight = 0.9, .round = {round}},
        found);
    CHECK(there.all_finite());
    CHECK(on.usage().tensors_downloaded == downloads);
    CHECK(!there.is_on_host());
    CHECK(there == here);
  }
  CHECK(found == wanted);
}

TEST_CASE("every server step has the processor's bits on a device, also after a checkpoint" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    for (const auto& step : server_steps()) {
      for (const kind of : {kind::plain, kind::ties, kind::subnormal}) {
        check_server_step(*on, *step, of);
      }
    }
  }
}

TEST_CASE("tensors on a device are compared, examined and spliced there (small)" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    random_source random(8);
    const tensor a = row(random, 300, kind::plain);
    tensor b = a;
    b.mutate().back() = std::numeric_limits<float>::infinity();
    CHECK(only_on(*on, a) == only_on(*on, a));
    CHECK(only_on(*on, a) != only_on(*on, b));
    CHECK(only_on(*on, a).all_finite());
    CHECK(!only_on(*on, b).all_finite());
    const tensor spliced = messages::with_range(a, 3, only_on(*on, b), 41, 259);
    CHECK(!spliced.all_finite());
    CHECK(on->usage().tensors_downloaded == 0);
    CHECK(spliced == messages::with_range(a, 3, b, 41, 259));
    CHECK(spliced.values()[2] == a.values()[2]);
    CHECK(spliced.values()[3] == b.values()[41]);
    CHECK(spliced.values()[262] == a.values()[262]);
  }
}

}  // namespace
