#pragma once

// Small federated programs, their sites, and a loop over their parts that a test can interrupt.

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "actors/program/swarm/local_release_driver.hpp"
#include "messages/types/random.hpp"
#include "optimizers/programs/compiler/compiler.hpp"
#include "optimizers/programs/recorder/control.hpp"
#include "optimizers/programs/recorder/operators.hpp"
#include "optimizers/programs/recorder/slots.hpp"

namespace starling::programs::testing {

inline std::string compiled(const module& program, const std::vector<binding>& bindings = {
                                                       {role::data, "table", "csv_table"}}) {
  compiler passes;
  for (const auto& each : bindings) passes.bind(each.kind, each.slot, each.component);
  const auto file = passes.compile(program.build());
  if (!file) FAIL(std::string(file.error().what()));
  return *file;
}

inline std::string compiled(const module::main_body& records,
                            const std::vector<binding>& bindings = {
                                {role::data, "table", "csv_table"}}) {
  return compiled(module("test", records), bindings);
}

inline local_site site_with(const std::string& name,
                            const std::vector<optimizers::memory_column>& columns,
                            const site_policy& policy = {}) {
  return {name,
          {.table = *optimizers::column_table::from_columns(name, columns), .policy = policy}};
}

/// Sites `s0`, `s1`, … with 40, 41, … rows of a normal `x` and a `y` that is logistic in it.
inline std::vector<local_site> logistic_sites(std::size_t count, const site_policy& policy = {}) {
  messages::random_source random(7);
  std::vector<local_site> sites;
  for (std::size_t i = 0; i < count; ++i) {
    std::vector<double> x(40 + i);
    std::vector<double> y(x.size());
    for (std::size_t row = 0; row < x.size(); ++row) {
      x[row] = random.normal();
      y[row] = random.uniform() < 1 / (1 + std::exp(-x[row])) ? 1 : 0;
    }
    sites.push_back(site_with("s" + std::to_string(i), {{"x", x}, {"y", y}}, policy));
  }
  return sites;
}

inline void record_logistic(graph& g) {
  const auto table = g.data("table");
  const auto x = table.design({"x"});
  const auto y = table.column("y");
  g.output("beta", g.repeat(25, g.zeros({2}), [&](const value& beta) {
    const auto p = sigmoid(matmul(x, g.broadcast(beta)));
    const auto hessian = g.sum("hessian", cross(x, x * (p * (1 - p))));
    const auto step = solve(hessian, g.sum("gradient", cross(x, y - p)));
    return until(max(abs(step)) < 1e-9, beta + step);
  }));
}

inline local_run_result must_run(const std::string& file, const std::vector<local_site>& sites,
                                 const local_run_options& options = {}) {
  const auto result = run_locally(file, sites, options);
  if (!result) FAIL(result.error().place, ": ", result.error().message);
  for (const auto& site : result->sites) {
    if (file.find("starling.protocol") != std::string::npos) break;
    CHECK(static_cast<double>(site.sent.numbers_sent) <= site.numbers_max);
  }
  return *result;
}

inline local_run_error must_fail(const std::string& file, const std::vector<local_site>& sites,
                                 const local_run_options& options = {}) {
  const auto result = run_locally(file, sites, options);
  REQUIRE_FALSE(static_cast<bool>(result));
  return result.error();
}

inline std::vector<double> output_of(const local_run_result& result, const std::string& name) {
  return values_of(result.outputs.at(name));
}

/// Site i is peer i, and the centre is the last.
struct stepped_run {
  stepped_run(const std::string& file, const std::vector<local_site>& sites) {
    everyone.centre = {static_cast<std::uint32_t>(sites.size())};
    for (std::uint32_t i = 0; i < sites.size(); ++i) everyone.sites.push_back({sites[i].name, {i}});
    for (std::uint32_t i = 0; i <= sites.size(); ++i) {
      auto made =
          install({i}, everyone, file, i < sites.size() ? sites[i].settings : install_settings{});
      if (!made) FAIL(made.error().message);
      parts.push_back(std::move(*made));
    }
  }

  /// Delivers what is in flight, then polls each part once. Returns whether all have finished.
  bool step() {
    for (auto& message : std::exchange(in_flight, {})) {
      parts.at(message.to.value).receive(message);
    }
    bool finished = true;
    for (auto& each : parts) {
      const auto effects = each.poll(now);
      if (effects.failure) FAIL(effects.failure->message);
      in_flight.insert(in_flight.end(), effects.messages.begin(), effects.messages.end());
      finished = finished && effects.finished;
    }
    return finished;
  }

  roster everyone{};
  std::vector<part> parts{};
  std::vector<part_message> in_flight{};
  messages::time_point now{};
};

/// Replaces each part by a new one that continues from its snapshot.
inline void restore_all(stepped_run& run, const std::string& file,
                        const std::vector<local_site>& sites) {
  stepped_run fresh(file, sites);
  for (std::size_t i = 0; i < run.parts.size(); ++i) {
    const auto saved = run.parts[i].snapshot();
    REQUIRE(saved.has_value());
    REQUIRE(fresh.parts[i].restore(*saved).value_or("").empty());
  }
  run.parts = std::move(fresh.parts);
}

}  // namespace starling::programs::testing
