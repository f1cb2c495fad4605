#include "optimizers/search/shared/shared_search.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <deque>

#include "messages/text/hexadecimal.hpp"
#include "optimizers/search/shared/journal_bytes.hpp"
#include "optimizers/search/swarm/catalogue.hpp"

using namespace starling;
using namespace starling::optimizers;
using messages::evaluation_result;
using messages::evaluation_status;

namespace {

using variables = std::vector<starling::objective::variable>;
using search_function = std::function<evaluation_result(std::span<const double>)>;
namespace variable = starling::objective;

const std::vector<starling::strategy::swarm> askers = {starling::strategy::cma_es{},
                                                       starling::strategy::pso{},
                                                       starling::strategy::differential_evolution{},
                                                       starling::strategy::grey_wolf{},
                                                       starling::strategy::bee_colony{},
                                                       starling::strategy::firefly{}};

search_terms terms_of(const starling::strategy::swarm& how, std::uint64_t budget,
                      variables all = {}) {
  if (all.empty())
    all = {variable::real("a", -5, 5), variable::real("b", -5, 5), variable::real("c", -5, 5)};
  return {.variables = std::move(all),
          .population = [how](const population_task& task) { return *make_population(how, task); },
          .seed = 3,
          .budget = budget};
}

evaluation_result bowl_at(std::span<const double> x) {
  double sum = 0;
  for (const double one : x) sum += (one - 1) * (one - 1);
  return {.outputs = {sum}};
}

/// The calls in flight end in a random order. Returns how many have begun.
std::uint64_t work(shared_search& search, std::size_t workers, const search_function& function,
                   std::uint64_t entries_max = UINT64_MAX) {
  messages::random_source random(workers);
  std::vector<search_task> running;
  std::uint64_t calls = 0;
  while (!search.end() && search.entries().size() < entries_max) {
    while (running.size() < workers) {
      const auto task = search.take(true);
      if (!task) break;
      running.push_back(*task);
      ++calls;
    }
    if (search.end()) break;
    REQUIRE_FALSE(running.empty());
    std::swap(running[random.below(running.size())], running.back());
    search.record(running.back().number, function(running.back().point.doubles()), {});
    running.pop_back();
  }
  return calls;
}

std::map<std::uint64_t, std::vector<double>> points_by_number(const shared_search& search) {
  std::map<std::uint64_t, std::vector<double>> all;
  for (const auto& one : search.entries())
    all[one->number].assign(one->point.doubles().begin(), one->point.doubles().end());
  return all;
}

double best_of(const shared_search& search) {
  return search.summary().best->result.outputs.front().value();
}

/// One honest worker checks another, whose values `claim` makes up.
void work_with_stranger(shared_search& search, const search_function& honest,
                        const search_function& claim) {
  while (!search.end()) {
    if (const auto task = search.is_excluded("far") ? std::nullopt : search.take(false))
      search.record(task->number, claim(task->point.doubles()), {1, "far", false});
    if (const auto task = search.take(true))
      search.record(task->number, honest(task->point.doubles()), {});
  }
}

}  // namespace

TEST_CASE("shared search: workers and their timing change neither the points nor the budget") {
  for (const auto& how : askers) {
    CAPTURE(how.index());
    shared_search alone(terms_of(how, 333));
    CHECK(work(alone, 1, bowl_at) == 333);
    CHECK(alone.end() == search_end::budget);
    for (const std::size_t workers : {3U, 64U}) {
      shared_search many(terms_of(how, 333));
      CHECK(work(many, workers, bowl_at) == 333);
      CHECK(points_by_number(many) == points_by_number(alone));
      CHECK(best_of(many) == best_of(alone));
    }
  }
}

TEST_CASE("shared search: an asynchronous one always has a point for each worker, and converges") {
  for (const auto& how : askers) {
    CAPTURE(how.index());
    auto terms = terms_of(how, 3000);
    terms.is_asynchronous = true;
    shared_search search(terms);
    std::deque<search_task> running;
    while (!search.end()) {
      while (running.size() < 6 && search.entries().size() + running.size() < 3000) {
        const auto task = search.take(true);
        REQUIRE(task);
        running.push_back(*task);
      }
      search.record(running.front().number, bowl_at(running.front().point.doubles()), {});
      running.pop_front();
    }
    CHECK(best_of(search) < 0.05);
  }
}

TEST_CASE("shared search: it resumes from the bytes of any part of its journal") {
  for (const auto& how : askers) {
    for (const std::uint64_t cut : {1U, 55U, 119U}) {
      CAPTURE(how.index());
      CAPTURE(cut);
      const auto terms = terms_of(how, 120);
      shared_search whole(terms);
      work(whole, 1, bowl_at);
      shared_search first(terms);
      work(first, 4, bowl_at, cut);
      journal saved;
      REQUIRE(read_journal(journal_bytes(first.entries()), terms.variables, 0, saved));
      shared_search second(terms, saved);
      CHECK(work(second, 2, bowl_at) == 120 - cut);
      CHECK_FALSE(second.has_diverged());
      CHECK(points_by_number(second) == points_by_number(whole));
    }
  }
}

TEST_CASE("shared search: units and fixed variables do not change it") {
  const auto run = [](double scale_a, double scale_b, bool has_fixed) {
    variables all{variable::real("a", 0, scale_a), variable::real("b", 0, scale_b)};
    if (has_fixed) all.push_back(variable::fixed("c", 7));
    shared_search search(terms_of(starling::strategy::cma_es{}, 300, all));
    work(search, 1, [=](auto x) {
      return bowl_at(std::array{3 * x[0] / scale_a, 3 * x[1] / scale_b});
    });
    return best_of(search);
  };
  CHECK(run(1, 1, false) < 1e-8);
  CHECK(run(0x1p37, 0x1p-20, true) == run(1, 1, false));
}

TEST_CASE("shared search: no point is evaluated twice, and a small space is used up") {
  shared_search search(
      terms_of(starling::strategy::cma_es{}, 1000,
               {variable::integer("a", -2, 2), variable::categorical("b", {"x", "y", "z"})}));
  CHECK(work(search, 4, bowl_at) == 15);
  CHECK(search.end() == search_end::exhausted);
  CHECK(best_of(search) == 0);
}

TEST_CASE("shared search: a feasible point ranks before any other") {
  auto terms = terms_of(starling::strategy::cma_es{}, 1500);
  terms.constraints = 1;
  shared_search search(terms);
  work(search, 3, [](auto x) {
    auto result = bowl_at(x);
    result.outputs.emplace_back(4 - x[0]);
    return result;
  });
  CHECK(search.summary().best->point.doubles()[0] >= 4);
  CHECK(best_of(search) == doctest::Approx(9).epsilon(1e-3));
}

TEST_CASE("shared search: failures, NaN and results of another size cost only their call") {
  for (const auto& wrong :
       {evaluation_result{evaluation_status::failed, {}, "no"}, evaluation_result{.outputs = {NAN}},
        evaluation_result{.outputs = {-1.0, -1.0}}, evaluation_result{}}) {
    shared_search search(terms_of(starling::strategy::cma_es{}, 1000));
    std::uint64_t calls = 0;
    work(search, 2, [&](auto x) { return ++calls % 10 == 0 ? wrong : bowl_at(x); });
    CHECK(search.summary().failed == 100);
    CHECK(best_of(search) < 1e-6);
    CHECK(best_of(search) >= 0);

    shared_search hopeless(terms_of(starling::strategy::cma_es{}, 1000));
    CHECK(work(hopeless, 1, [&](auto) { return wrong; }) == 30);
    CHECK(hopeless.end() == search_end::failures);
  }
}

TEST_CASE("shared search: a negative target ends it") {
  auto terms = terms_of(starling::strategy::cma_es{}, 10'000);
  terms.target = -9.5;
  shared_search search(terms);
  CHECK(work(search, 2, [](auto x) {
          return evaluation_result{.outputs = {bowl_at(x).outputs[0].value() - 10}};
        }) < 200);
  CHECK(search.end() == search_end::target);
  CHECK(best_of(search) <= -9.5);
}

TEST_CASE("shared search: a liar is excluded, and noise is no lie") {
  auto terms = terms_of(starling::strategy::cma_es{}, 1500);
  terms.checks_best = true;
  const auto lie = [](auto) { return evaluation_result{.outputs = {-100.0}}; };
  shared_search deceived(terms);
  work_with_stranger(deceived, bowl_at, lie);
  CHECK(deceived.is_excluded("far"));
  CHECK(best_of(deceived) >= 0);
  CHECK(best_of(deceived) < 1e-6);
  CHECK(deceived.entries().size() == 1500);

  for (const double width : {1e-6, 0.1}) {
    CAPTURE(width);
    messages::random_source random(1);
    const auto noisy = [&](auto x) {
      return evaluation_result{
          .outputs = {bowl_at(x).outputs[0].value() + width * random.uniform()}};
    };
    shared_search honest(terms);
    work_with_stranger(honest, noisy, noisy);
    CHECK_FALSE(honest.is_excluded("far"));
    CHECK(best_of(honest) < width);
    shared_search both(terms);
    work_with_stranger(both, noisy, lie);
    CHECK(best_of(both) >= 0);
    CHECK(best_of(both) < width);
  }
}

TEST_CASE("shared search: it ends early where only the trusted worker fails") {
  auto terms = terms_of(starling::strategy::cma_es{}, 1500);
  terms.checks_best = true;
  shared_search search(terms);
  work_with_stranger(
      search,
      [](auto) {
        return evaluation_result{evaluation_status::failed, {}, "no licence"};
      },
      bowl_at);
  CHECK(search.end() == search_end::no_checks);
  CHECK(search.trusted_error() == "no licence");
  CHECK(search.entries().size() < 20);
}

TEST_CASE("shared search: noise in a tenth of the calls is rarely taken for a lie") {
  unsigned excluded = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    auto terms = terms_of(starling::strategy::cma_es{}, 500);
    terms.checks_best = true;
    shared_search search(terms);
    messages::random_source random(seed);
    const auto with_outliers = [&](auto x) {
      return evaluation_result{
          .outputs = {bowl_at(x).outputs[0].value() - (random.below(10) == 0 ? 5 : 0)}};
    };
    work_with_stranger(search, with_outliers, with_outliers);
    if (search.is_excluded("far")) ++excluded;
  }
  CHECK(excluded <= 25);  // 18 calls miss such noise in 15 % of the searches
}

TEST_CASE("unit box: any coordinates give a point that its variables accept") {
  const variables all{variable::real("a", -1e308, 1e308), variable::logarithmic("b", 1e-300, 1e300),
                      variable::fixed("c", 2), variable::integer("d", -3, 3),
                      variable::categorical("e", {"x", "y"})};
  const unit_box box(all);
  REQUIRE(box.space().dimension() == 4);
  std::vector<double> point(all.size());
  for (const double u : {-1.0, 0.0, 0.3, 1.0, 2.0, double{NAN}, HUGE_VAL}) {
    box.to_point(std::vector(4, u), point);
    CHECK_MESSAGE(accepts(all, point), u);
  }
  box.to_point(std::vector(4, 0.5), point);
  CHECK(point[1] == doctest::Approx(1));
  CHECK(point[3] == 0);
}

TEST_CASE("journal: version 1 keeps its bytes") {
  const auto entry = std::make_shared<journal_entry>(
      journal_entry{.number = 1, .round = 1, .asked = 7, .node = 2, .party = "b"});
  entry->point = messages::tensor(std::span<const double>(std::vector{0.5}));
  entry->result = {.outputs = {2.0}, .seconds = 0.25};
  const auto bytes = journal_bytes(journal{entry});
  CHECK(messages::to_hex(bytes) ==
        "2a0000009a010107d701000000000000e03f940091cb4000000000000000a0cb3fd000000000000002a162c200"
        "00");
  const variables all{variable::real("a", 0, 1)};
  journal read;
  REQUIRE(read_journal(bytes, all, 0, read));
  CHECK(journal_bytes(read) == bytes);
  journal other;
  CHECK_FALSE(read_journal(bytes, all, 1, other));
  CHECK_FALSE(read_journal(bytes, variables{variable::integer("a", 0, 1)}, 0, other));
  CHECK_FALSE(read_journal(std::span(bytes).first(bytes.size() - 1), all, 0, other));
}
