// Federated programs under actors, against the bare loop over the same parts.

#include <doctest/doctest.h>

#include <filesystem>
#include <memory>

#include "actors/core/reports/program_outcome.hpp"
#include "actors/program/swarm/program_inputs.hpp"
#include "actors/simulator/feature_settings.hpp"
#include "deploy/config/overrides.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/swarm_builder.hpp"
#include "deploy/programs/study_file.hpp"
#include "tests/simulation/pair_features.hpp"
#include "tests/support/program_parts.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
namespace fixtures = programs::testing;

namespace {

/// A logistic regression at four sites.
actors::program_inputs study() {
  static const auto file = fixtures::compiled(fixtures::record_logistic);
  return {.file = file, .sites = fixtures::logistic_sites(4)};
}

/// `settings`: KEY=VALUE, separated by "; ". Throws: invalid_swarm.
training in_swarm(const actors::program_inputs& inputs, const std::string& settings = {}) {
  std::vector<deploy::override_value> overrides;
  for (const auto& one : actors::split_at(settings, "; ")) {
    overrides.push_back(deploy::parse_set(one).value());
  }
  const auto file = deploy::read_swarm_text("{}", "", ".", overrides);
  if (!file) throw invalid_swarm(file.error().key, file.error().message);
  return swarm(file->options, {}, nullptr)
      .compute(std::make_shared<const actors::program_inputs>(inputs))
      .virtual_time();
}

std::vector<double> beta_of(const run_result& result) {
  REQUIRE_MESSAGE(result.succeeded(), result.detail);
  return programs::values_of(result.program->outputs.at("beta"));
}

std::vector<double> bare_beta(const actors::program_inputs& inputs = study()) {
  return fixtures::output_of(fixtures::must_run(inputs.file, inputs.sites), "beta");
}

std::string rejection_of(const actors::program_inputs& inputs, const std::string& settings) {
  try {
    in_swarm(inputs, settings).run();
  } catch (const invalid_swarm& error) {
    return error.key() + ": " + error.what();
  }
  return {};
}

bool mentions(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

const std::string faulty_links =
    "links.emulate.loss=0.2; links.emulate.duplicate=0.2; links.emulate.reorder=0.3; "
    "links.emulate.latency=20ms; links.emulate.jitter=15ms";

}  // namespace

TEST_CASE("program: actors on threads and on faulty links give the bits of the bare loop") {
  const auto expected = bare_beta();
  const auto compiled = study().file;
  const auto sites = study().sites;
  const auto inputs = std::make_shared<const actors::program_inputs>(
      actors::program_inputs{.file = compiled, .sites = sites});
  const run_result result = swarm_builder().build().compute(inputs).run();
  const auto beta = programs::values_of(result.program->outputs.at("beta"));
  CHECK(beta == expected);
  const auto bare = fixtures::must_run(compiled, sites);
  CHECK(result.rounds == bare.rounds);
  for (const char* seed : {"1", "2", "3"}) {
    const auto faulty = in_swarm(study(), faulty_links + "; swarm.seed=" + seed).run();
    CHECK(beta_of(faulty) == expected);
    CHECK(faulty.program->sites_here[0].numbers_sent == bare.sites[0].sent.numbers_sent);
  }
  CHECK(in_swarm(study(), faulty_links).run().trace_hash ==
        in_swarm(study(), faulty_links).run().trace_hash);
}

TEST_CASE("program: a run resumed from any checkpoint gives the same bits") {
  const support::scratch_folder folder;
  const auto file = folder.path() / "checkpoint";
  const auto copy = [&](std::uint64_t round) { return folder.path() / std::to_string(round); };
  const auto keep = [&](const round_report& closed) {
    if (closed.round > 1) std::filesystem::copy_file(file, copy(closed.round - 1));
  };
  const auto whole = in_swarm(study(), faulty_links).checkpoint(file, 1).on_round(keep).run();
  CHECK(beta_of(whole) == bare_beta());
  REQUIRE(whole.rounds > 3);
  for (std::uint64_t round = 1; round < whole.rounds; ++round) {
    const auto rest = in_swarm(study(), faulty_links).resume(copy(round)).run();
    CHECK(beta_of(rest) == beta_of(whole));
    CHECK(rest.rounds == whole.rounds);
    CHECK(rest.per_round.size() == whole.rounds - round);
  }
  CHECK(beta_of(in_swarm(study(), faulty_links).resume(file).run()) == beta_of(whole));
  auto other = study();
  other.file = fixtures::compiled([](programs::graph& g) {
    g.output("rows", g.sum("rows", programs::total(g.data("table").ones())));
  });
  CHECK_THROWS_AS(in_swarm(other, faulty_links).resume(file).run(), invalid_swarm);
}

TEST_CASE("program: masked sums agree to rounding, and noise changes the result") {
  const auto expected = bare_beta();
  const auto masked =
      beta_of(in_swarm(study(), faulty_links + "; secure_aggregation.enabled=true").run());
  const auto noisy = beta_of(in_swarm(study(), "program.noise=0.001").run());
  for (std::size_t i = 0; i < expected.size(); ++i) {
    CHECK(std::abs(masked[i] - expected[i]) < 1e-14);
    CHECK(noisy[i] != expected[i]);
    CHECK(std::abs(noisy[i] - expected[i]) < 0.01);  // over 100 standard deviations
  }
}

TEST_CASE("program: masks and noise are rejected where a value would leave without them") {
  auto inputs = study();
  inputs.file = fixtures::compiled([](programs::graph& g) {
    g.output("each", g.collect("rows", programs::total(g.data("table").ones())));
  });
  CHECK(rejection_of(inputs, "") == "");
  CHECK(mentions(rejection_of(inputs, "secure_aggregation.enabled=true"), "covers only sums"));
  CHECK(mentions(rejection_of(inputs, "program.noise=1"), "covers only sums"));
  inputs = study();
  inputs.sites.resize(2);
  CHECK(mentions(rejection_of(inputs, "secure_aggregation.enabled=true"), "3 to 256"));
}

TEST_CASE("program: a breach of the cell rule stops the run before that site has sent a number") {
  const support::scratch_folder folder;
  auto inputs = study();
  inputs.sites[2].settings.policy.smallest_cell = 50;
  const auto log = "program.log=" + (folder.path() / "log").string();
  const auto result = in_swarm(inputs, faulty_links + "; " + log).run();
  CHECK(result.stopped_by == stop_reason::program_stopped);
  CHECK_MESSAGE(result.detail.starts_with("site s2: "), result.detail);
  CHECK(result.program->outputs.empty());
  CHECK(result.program->sites_here[2].numbers_sent == 0);
  CHECK(mentions(folder.text("log"), R"("site":"s2","to":"centre"})"));
  CHECK(!mentions(folder.text("log"), R"("site":"s2","to":"centre","exchange")"));
}

TEST_CASE("program: a site that cannot be reached stops the run, and is named") {
  const auto result = in_swarm(study(),
                               "links.emulate.partitions=[{groups: [[1], [0, 2, 3, 4]], start: 0s, "
                               "end: 1h}]")
                          .run();
  CHECK(result.stopped_by == stop_reason::program_stopped);
  CHECK_MESSAGE(mentions(result.detail, "has not answered"), result.detail);
  CHECK_MESSAGE(mentions(result.detail, "site s1"), result.detail);
}

TEST_CASE("pairs: with a federated program every feature keeps the result or is rejected") {
  const auto expected = bare_beta();
  std::size_t ran = 0;
  for (const auto* list : {&pair_matrix::topologies, &pair_matrix::features}) {
    for (const auto& feature : *list) {
      const std::string settings(feature.settings);
      if (settings.starts_with("clients=")) continue;  // plug-ins, below
      INFO(settings);
      const bool applies = std::ranges::all_of(actors::split_at(settings, "; "), [](auto& one) {
        return one == "topology.kind=star" || one.starts_with("links.emulate.") ||
               one == "secure_aggregation.enabled=true";
      });
      const auto rejection = rejection_of(study(), settings);
      CHECK_MESSAGE(rejection.empty() == applies, rejection);
      if (!rejection.empty()) continue;
      CHECK(std::abs(beta_of(in_swarm(study(), settings).run())[1] - expected[1]) < 1e-14);
      ++ran;
    }
  }
  CHECK(ran >= 3);
  actors::plug_ins own;
  own.program = std::make_shared<const actors::program_inputs>(study());
  const swarm idle({}, own, {});
  CHECK_THROWS_AS(idle.train([](messages::node_id) { return nullptr; }).run(), invalid_swarm);
}

TEST_CASE("program: a study has the same results on faulty links, with masks, and after a resume") {
  auto inputs = study();
  inputs.file = deploy::build_named_program(
      "study", deploy::parse_study("where: x > -0.7\nanalyses:\n"
                                   "  a: {program: summary, columns: x, quartiles: true}\n"
                                   "  b: {program: glm, formula: y ~ exp(x), robust: true}\n"
                                   "  c: {program: kaplan_meier, formula: 'Surv(x + 1, y) ~ 1'}\n",
                                   "study.yaml"));
  const auto bare = fixtures::must_run(inputs.file, inputs.sites);
  const support::scratch_folder folder;
  const auto file = folder.path() / "checkpoint";
  for (const auto& result : {in_swarm(inputs, faulty_links).checkpoint(file, 5).run(),
                             in_swarm(inputs, faulty_links).resume(file).run(),
                             in_swarm(inputs, "secure_aggregation.enabled=true").run()}) {
    REQUIRE_MESSAGE(result.succeeded(), result.detail);
    for (const auto* name : {"a.quartiles", "b.covariance", "c.left_estimate"}) {
      const auto close = [](double a, double b) {
        return std::abs(a - b) < 1e-12 || (std::isnan(a) && std::isnan(b));
      };
      CHECK(std::ranges::equal(result.program->outputs.at(name).doubles,
                               bare.outputs.at(name).doubles, close));
    }
  }
}

TEST_CASE("program: a site that sits out stays out on faulty links and after every resume") {
  auto inputs = study();
  inputs.file = deploy::build_named_program(
      "kmeans", {{"columns", {"x"}}, {"clusters", {"2"}}, {"sit-out", {"true"}}});
  for (auto& site : inputs.sites) site.settings.policy.smallest_cell = 2;
  inputs.sites[2].settings.policy.smallest_cell = 30;  // its rows pass, and its clusters do not
  const auto bare = fixtures::must_run(inputs.file, inputs.sites);
  CHECK(fixtures::output_of(bare, "rows") == std::vector{40.0 + 41 + 43});
  const support::scratch_folder folder;
  const auto file = folder.path() / "checkpoint";
  std::vector<std::filesystem::path> copies;
  const auto keep = [&](const round_report& closed) {
    if (closed.round == 1) return;
    std::filesystem::copy_file(file,
                               copies.emplace_back(folder.path() / std::to_string(closed.round)));
  };
  std::vector results{in_swarm(inputs, faulty_links).checkpoint(file, 1).on_round(keep).run()};
  for (const auto& copy : copies)
    results.push_back(in_swarm(inputs, faulty_links).resume(copy).run());
  for (const auto& result : results) {
    REQUIRE_MESSAGE(result.succeeded(), result.detail);
    CHECK(result.program->outputs.at("centres").doubles == bare.outputs.at("centres").doubles);
    CHECK(result.program->outputs.at("withdrawals").doubles == std::vector{0.0, 0.0, 1.0, 0.0});
  }
  CHECK(mentions(rejection_of(inputs, "secure_aggregation.enabled=true"), "--total-cell"));
}

TEST_CASE("program: on faulty links, the cell rule of a masked total passes or stops all") {
  const auto with_cell = [](const std::string& rows) {
    auto inputs = study();
    inputs.file =
        deploy::build_named_program("glm", {{"formula", {"x ~ y"}}, {"total-cell", {rows}}});
    for (auto& site : inputs.sites) site.settings.policy.total_cells = true;
    return in_swarm(inputs, faulty_links + "; secure_aggregation.enabled=true").run();
  };
  CHECK(beta_of(with_cell("50")) == beta_of(with_cell("5")));  // no site has 50 rows
  CHECK(mentions(with_cell("100").detail, "in the total of all sites"));
}

TEST_CASE("program: a swarm waits for the events of its application") {
  auto inputs = study();
  inputs.file = fixtures::compiled(
      [](programs::graph& g) {
        g.output("beta", g.repeat(2, g.scalar(0), [&](const programs::value& sum) {
          return sum + g.sum("sum", g.broadcast(programs::control::event(g, "dose", {})));
        }));
      },
      {});
  int asked = 0;
  inputs.events = [&](auto&&...) -> std::optional<programs::tensor> {
    if (++asked % 3 != 0) return std::nullopt;
    return programs::make_tensor(programs::element::float64, {}, {1.0 * asked});
  };
  CHECK(beta_of(in_swarm(inputs, faulty_links).run())[0] == 4 * (3 + 6));
}
