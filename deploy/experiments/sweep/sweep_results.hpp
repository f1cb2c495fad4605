#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "deploy/experiments/sweep/variations.hpp"
#include "deploy/report/figures/report_input.hpp"

namespace starling::deploy {

/// One combination, and what came of it.
struct sweep_run {
  std::vector<std::string> values;      ///< By varied key.
  std::string folder;                   ///< Below the sweep's own.
  std::optional<report_input> found{};  ///< Empty where it left no result.
  std::string why{};                    ///< What it said in the end, where it did not succeed.

  [[nodiscard]] bool succeeded() const { return found && found->result.succeeded(); }
};

struct sweep {
  std::string name;  ///< Of the swarm file.
  std::vector<varied_key> over;
  std::vector<sweep_run> runs;  ///< In the order of `combinations`.
  std::string privacy{};  ///< What its runs have spent together, as a sentence; empty: nothing.
};

/// What people call the two figures of a run. A policy's return is its negative loss.
struct figure_names {
  std::string loss = "loss";
  std::string title = "Loss";
  std::string accuracy = "accuracy";
  bool higher_is_better = false;

  [[nodiscard]] double shown(double of_loss) const {
    return higher_is_better ? 0 - of_loss : of_loss;
  }
};
figure_names figure_names_of(const run_result& result);
figure_names figure_names_of(const sweep& s);

/// Whether every run with a result has measured its model on validation examples.
bool has_validation(const sweep& s);
/// The loss by which a run is ranked: on validation examples if `has_validation`. NaN: it has none.
double ranking_loss(const sweep_run& run, bool by_validation);

/// Places in `runs`: the least `ranking_loss` first; then those without one, in their order.
std::vector<std::size_t> best_first(const sweep& s);

/// What was varied, loss, accuracy, rounds and seconds, as a table for people, best first.
std::string sweep_table(const sweep& s);

/// The same as CSV (RFC 4180), with each run's folder; figures as they are, empty where there is
/// none.
std::string sweep_csv(const sweep& s);

}  // namespace starling::deploy
