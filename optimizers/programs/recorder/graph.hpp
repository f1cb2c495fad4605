#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "optimizers/programs/graph/nodes.hpp"
#include "optimizers/programs/recorder/table.hpp"
#include "optimizers/programs/recorder/value.hpp"

namespace starling::programs {

class module;
using values = std::vector<value>;

/// What one iteration of a loop yields.
struct iteration {
  iteration(value next) : carried{std::move(next)} {}
  iteration(values next) : carried(std::move(next)) {}

  values carried;
  std::optional<value> done{};  ///< A boolean scalar at the centre: this iteration was the last.
};
/// Ends the loop after this iteration if `done` is true.
iteration until(const value& done, iteration next);

/// One call to a component.
struct slot_call {
  role kind = role::model;
  std::string slot{};
  std::string place{};
  std::string operation{};
  values inputs{};
  std::vector<tensor_type> results{};  ///< The part checks what the component returns.
  attribute_map attributes{};
};

/// Records one node for each call. Mistakes in types, places and grades are left to the compiler.
class graph {
 public:
  using line = source_line;
  /// Returns `file:line` of the caller, for a language other than C++.
  using source_finder = std::function<std::string()>;

  explicit graph(source_finder find_source = {});
  graph(const graph&) = delete;
  graph& operator=(const graph&) = delete;
  ~graph();

  value constant(tensor numbers, line at = line::here());
  /// float64; row-major.
  value constant(sizes shape, const std::vector<double>& numbers, line at = line::here());
  value scalar(double number, element elements = element::float64, line at = line::here());
  /// int64, of one axis.
  value integers(const sizes& numbers, line at = line::here());
  value full(const sizes& shape, double number, element elements = element::float64,
             line at = line::here());
  value zeros(const sizes& shape, element elements = element::float64, line at = line::here());

  table_slot data(const std::string& slot, const std::string& place = all_sites);

  /// From the centre to all sites.
  value broadcast(const value& from, line at = line::here());
  /// Adds the sites' values at the centre. Takes float64 or int64.
  value sum(const std::string& name, const value& from, line at = line::here());
  /// Combines the sites' values at the centre, by the aggregator in `slot`. `samples` is a scalar.
  value combine(const std::string& name, const std::string& slot, const value& from,
                const value& samples, line at = line::here());
  /// Between the centre and a named site, or two named sites.
  value send(const std::string& name, const value& from, const std::string& to,
             line at = line::here());
  /// A send from all sites to the centre. The result has a leading sites axis.
  value collect(const std::string& name, const value& from, line at = line::here());
  /// A send from the centre that gives each site its entry of the leading sites axis.
  value scatter(const std::string& name, const value& from, line at = line::here());
  /// Lets values per row leave through the next send, if the site's policy allows that.
  value reveal(const value& rows, line at = line::here());
  /// A result of the program. It stays at the place of the value. Not within a loop.
  void output(const std::string& name, const value& result, line at = line::here());

  /// Runs `step` at most `count` times, and returns the last carried value.
  value repeat(std::int64_t count, const value& start, const std::function<iteration(value)>& step,
               line at = line::here());
  /// Each carried value has its own place. `index` is an int64 scalar from 0, usable anywhere.
  values repeat(std::int64_t count, const values& start,
                const std::function<iteration(const values& carried, value index)>& step,
                line at = line::here());
  /// Runs `records` at most `count` times, until `is_done` of its outputs is true at the centre.
  /// Returns those of the last time, which must be the centre's. Its other values are then freed.
  values attempt(std::int64_t count, const std::function<void()>& records,
                 const std::function<value(const values& outputs)>& is_done = {},
                 line at = line::here());
  /// Computes one of two branches of pure operators at one place. `condition` must be public.
  values branch(const value& condition, const std::function<values()>& then,
                const std::function<values()>& otherwise, line at = line::here());

  /// Records another module as a function, and its setup graph once, before everything else.
  values call(const module& callee, const values& arguments = {}, line at = line::here());
  values call(const slot_call& request, line at = line::here());
  /// Records `records` with `prefix` before the names of its data slots, sums and outputs.
  void with_prefix(const std::string& prefix, const std::function<void()>& records);
  /// The same without the data slots.
  void with_name_prefix(const std::string& prefix, const std::function<void()>& records);
  /// Records `records` so that a site sends zeros for each `sum` unless its boolean `takes_part` is
  /// true.
  void only_at_sites(const value& takes_part, const std::function<void()>& records);
  /// Lets a site withdraw from all that has the present prefix, where its policy would stop the
  /// run.
  void mark_analysis(bool sites_may_sit_out);
  /// Records `records` for each site alone: `sum` and `broadcast` move nothing, and the centre
  /// collects the outputs, with `prefix` before their names. Loops take all their iterations.
  void at_each_site(const std::string& prefix, const std::function<void()>& records);
  [[nodiscard]] bool is_at_each_site() const;
  /// An earlier output, by its whole name, sent from the centre to the sites. Throws:
  /// std::out_of_range.
  value broadcast_output(const std::string& name, line at = line::here());
  /// Names the positions of a sum, for the message of a site whose cell rule stops it.
  void label(const std::string& sum_name, const std::vector<std::string>& positions);

  /// Records any operator.
  values record(const std::string& domain, const std::string& operation, const values& inputs,
                attribute_map attributes = {}, std::size_t results = 1, line at = line::here());

  /// An entry of the file's metadata, such as the options of a bundled program.
  void note(const std::string& key, const std::string& text);

  /// None if the value depends on a type error.
  [[nodiscard]] std::optional<tensor_type> find_type(const value& of) const;
  /// Throws: program_error with that error.
  [[nodiscard]] tensor_type type_of(const value& of) const;

 private:
  friend class module;
  struct recording;
  std::unique_ptr<recording> state_;
};

/// A name and a body. The body runs once for each `build` or `graph::call`.
class module {
 public:
  using main_body = std::function<void(graph&)>;
  using nested_body = std::function<values(graph&, const values& arguments)>;

  /// `setup` records calls that prepare slots. They run once, before other calls to those slots.
  module(std::string name, main_body records, main_body setup = {});
  module(std::string name, nested_body records, main_body setup = {});

  /// Returns an ONNX file, with the same bytes every time. Throws: program_error.
  [[nodiscard]] std::string build(graph::source_finder find_source = {}) const;
  [[nodiscard]] const std::string& name() const { return name_; }

 private:
  friend class graph;
  std::string name_;
  nested_body records_;
  main_body setup_;
};

}  // namespace starling::programs
