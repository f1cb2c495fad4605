#include "actors/program/roles/data_source.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <set>
#include <span>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "actors/program/roles/noisy_sums_driver.hpp"
#include "actors/program/roles/saved_values.hpp"
#include "messages/types/attributed_error.hpp"
#include "messages/types/content_hash.hpp"
#include "messages/types/random.hpp"
#include "optimizers/core/data/missing_code.hpp"
#include "optimizers/onnx/stage/withholding.hpp"
#include "optimizers/programs/graph/data_calls.hpp"

namespace starling::programs {

namespace {

/// Up to this many columns are read without first counting the rows.
constexpr std::size_t uncounted_columns_max = 64;

/// The limit on memory is checked against the declared results, so they must be the true ones.
void check_data_call(const node& call) {
  const auto count = static_cast<std::int64_t>(texts_of(call, "columns").size());
  std::vector<tensor_type> expected;
  if (call.operation == "Column" && count == 1) {
    expected = {{element::float64, {rows_axis}}};
  } else if (call.operation == "Category" && count == 1 && !texts_of(call, "levels").empty()) {
    expected = {{element::int64, {rows_axis}}};
  } else if (call.operation == "Design") {
    const std::int64_t ones = integer_of(call, "intercept", 1) != 0 ? 1 : 0;
    expected = {{element::float64, {rows_axis, count + ones}}};
  } else if (call.operation == "NextBatch" && count > 0 && integer_of(call, "size") > 0) {
    expected = {{element::float32, {rows_axis, count - 1}}, {element::float32, {rows_axis}}};
  } else if (call.operation == "NoisySums") {
    expected = {noisy_sums_type(call)};
  } else if (call.operation == "Cohort" || call.operation == "Reset" ||
             call.operation == "Loaded") {
    expected = {trigger_type()};
  } else if (call.operation != "Column" && call.operation != "Category" &&
             call.operation != "NextBatch") {
    return;  // An operation of a derived class.
  }
  if (expected.empty() || declared_results(call) != expected) {
    throw std::runtime_error(describe(call) + " has wrong attributes or results");
  }
}

}  // namespace

void data_source::load(const component_context& context) {
  const auto& directory = *context.directory;
  seed_ = messages::substream(context.seed, context.slot,
                              directory.peers.site_of(directory.me).value_or(SIZE_MAX));
  auto& requests = requests_;
  requests.clear();
  std::vector<bool> required;
  std::map<std::tuple<std::string, std::vector<std::string>, bool>, std::size_t> positions;
  for (const auto* call : context.calls) {
    check_data_call(*call);
    if (call->operation == "Cohort") continue;
    const auto& names = texts_of(*call, "columns");
    auto& used = columns_[call];
    for (const auto& name : names) {
      optimizers::column_request request{name, {}, integer_of(*call, "presence_only") != 0};
      if (call->operation == "NoisySums") request.levels = texts_of(*call, "groups");
      if (&name == &names.back()) request.levels = texts_of(*call, "levels");
      const auto at =
          positions.try_emplace({name, request.levels, request.presence_only}, requests.size())
              .first->second;
      if (at == requests.size()) requests.push_back(std::move(request));
      required.resize(requests.size());
      if (integer_of(*call, "keep_missing") == 0 && call->operation != "NoisySums")
        required[at] = true;
      used.push_back(at);
    }
  }
  if (requests.size() > uncounted_columns_max &&
      8 * static_cast<double>(requests.size()) * static_cast<double>(read({}).rows) >
          context.memory_bytes_max) {
    throw std::runtime_error("its columns take more memory than the policy allows");
  }
  read_requests(context);
  bool is_complete = loaded_.columns.size() == requests.size();
  for (std::size_t c = 0; is_complete && c < requests.size(); ++c) {
    is_complete = loaded_.cells(c).size() == loaded_.rows;
  }
  if (!is_complete) {
    throw std::runtime_error("the data source has not returned the requested columns");
  }
  // No row may stop a private program, and a checkpoint has been computed from these numbers.
  if (const auto* code = optimizers::find_missing_code(loaded_.causes);
      code != nullptr && !is_private_ && !context.resumes) {
    throw attributed_error<std::invalid_argument>(
        code->second, code->first + optimizers::missing_code_hint(code->second.subject, true));
  }
  if (!is_private_) remark_on_columns(context);
  drop_rows(required);
  loaded_.lines = std::vector<std::uint64_t>();
}

void data_source::remark_on_columns(const component_context& context) {
  constexpr double code_max = 9;
  const auto cohort = std::ranges::find(context.calls, "Cohort", &node::operation);
  const auto definition =
      cohort == context.calls.end() ? optimizers::cohort() : cohort_of(**cohort);
  for (std::size_t c = 0; c < requests_.size() && loaded_.rows > 0; ++c) {
    const auto& name = requests_[c].name;
    std::set<double> values;
    for (const double x : loaded_.cells(c)) {
      if (!std::isnan(x) && values.insert(x).second && values.size() > 2) break;
    }
    const auto add = [&](run_cause cause, const std::string& text) {
      loaded_.remarks.push_back(attributed(loaded_.causes, {cause, name}, text));
    };
    if (values.empty()) add(run_cause::no_values, "no row has a value of '" + name + "'");
    const bool has_codes = values.size() == 2 && values != std::set{0.0, 1.0} &&
                           std::ranges::all_of(values, [](double x) {
                             return x == std::floor(x) && std::abs(x) <= code_max;
                           });
    const bool is_told = std::ranges::any_of(loaded_.causes, [&](const auto& one) {
      return one.second == attribution{run_cause::codes_as_numbers, name};
    });
    if (has_codes && !is_told && requests_[c].levels.empty() && definition.find(name) == nullptr &&
        context.directory->peers.sites.size() > 1)
      add(run_cause::codes_as_numbers,
          "'" + name +
              "' has only two values, which are not 0 and 1; if they are codes, declare "
              "its levels, so that the sites' codings are compared");
  }
}

void data_source::read_requests(const component_context& context) {
  const auto cohorts = std::ranges::count(context.calls, "Cohort", &node::operation);
  const auto noisy = std::ranges::count(context.calls, "NoisySums", &node::operation);
  if (cohorts + noisy == 0) {
    loaded_ = read(requests_);
    return;
  }
  if (cohorts > 1 || context.table == nullptr)
    throw std::runtime_error("a slot takes one Cohort, of a table");
  is_private_ = cohorts + noisy == std::ssize(context.calls);
  const auto definition =
      cohorts == 0 ? optimizers::cohort()
                   : cohort_of(**std::ranges::find(context.calls, "Cohort", &node::operation));
  if (32 * static_cast<double>(definition.derived.size() * read({}).rows) >
      context.memory_bytes_max)
    throw std::runtime_error("its derived columns take more memory than the policy allows");
  const auto& peers = context.directory->peers;
  const auto site = peers.site_of(context.directory->me);
  optimizers::cohort_reading reading{site ? peers.sites[*site].name : centre, is_private_};
  reading.inspect = [&](const std::string& what, std::span<const double> values) {
    if (const auto rows = optimizers::rows_singled_out(values, context.smallest_cell))
      singled_out_[what] = rows;
  };
  loaded_ = optimizers::read_cohort(definition,
                                    is_private_ ? context.table->with_every_row() : *context.table,
                                    requests_, reading);
  excluded_lines_ = std::move(reading.excluded_lines);
}

void data_source::drop_rows(const std::vector<bool>& required) {
  std::vector<std::uint8_t> incomplete(loaded_.rows);
  for (std::size_t c = 0; c < required.size(); ++c) {
    if (!required[c]) continue;
    const double* cells = loaded_.cells(c).data();
    for (std::size_t row = 0; row < incomplete.size(); ++row) {
      if (!std::isnan(cells[row]) || incomplete[row] != 0) continue;
      incomplete[row] = 1;
      incomplete_lines_[requests_[c].name].push_back(loaded_.line(row));
    }
  }
  dropped_ = static_cast<std::size_t>(std::count(incomplete.begin(), incomplete.end(), 1));
  if (dropped_ == 0) return;
  loaded_.copy_views();
  for (auto& column : loaded_.columns) {
    std::size_t kept = 0;
    for (std::size_t row = 0; row < incomplete.size(); ++row) {
      if (incomplete[row] == 0) column[kept++] = column[row];
    }
    column.resize(kept);
  }
  loaded_.rows -= dropped_;
}

tensor data_source::design(const std::vector<std::size_t>& columns, bool intercept) const {
  std::vector<const double*> cells;
  for (const auto column : columns) cells.push_back(loaded_.cells(column).data());
  const auto width = cells.size() + (intercept ? 1 : 0);
  tensor matrix{
      .shape = {static_cast<std::int64_t>(loaded_.rows), static_cast<std::int64_t>(width)},
      .exact = element::float64};
  constexpr std::size_t tile_rows = 128;  // Stay in the cache while each column is copied in.
  matrix.doubles.reserve(loaded_.rows * width);
  for (std::size_t first = 0; first < loaded_.rows; first += tile_rows) {
    const auto end = std::min(first + tile_rows, loaded_.rows);
    matrix.doubles.resize(end * width, 1);
    double* next = matrix.doubles.data() + (intercept ? 1 : 0);
    for (const double* column : cells) {
      for (auto row = first; row < end; ++row) next[row * width] = column[row];
      ++next;
    }
  }
  return matrix;
}

std::vector<tensor> data_source::next_batch(const std::vector<std::size_t>& columns,
                                            std::size_t size) {
  size = std::min(size, loaded_.rows);
  std::vector<float> inputs;
  std::vector<float> targets;
  while (targets.size() < size) {
    if (position_ >= loaded_.rows) {
      position_ = 0;
      ++epoch_;
      order_.clear();
    }
    if (order_.empty()) {
      order_.resize(loaded_.rows);
      std::iota(order_.begin(), order_.end(), std::size_t{0});
      messages::random_source(messages::substream(seed_, "batches", epoch_))
          .shuffle(std::span(order_));
    }
    const auto row = order_[position_++];
    for (const auto& column : columns) {
      auto& into = &column == &columns.back() ? targets : inputs;
      into.push_back(static_cast<float>(loaded_.cells(column)[row]));
    }
  }
  auto matrix = make_floats(std::move(inputs));
  matrix.shape = {static_cast<std::int64_t>(size), static_cast<std::int64_t>(columns.size()) - 1};
  return {std::move(matrix), make_floats(std::move(targets))};
}

std::vector<tensor> data_source::call(const component_call& request) {
  if (request.is("Cohort")) return {make_trigger()};
  const auto& columns = columns_.at(&request.call);
  if (request.is("NoisySums"))
    return {
        noisy_sums(request.call, loaded_.cells(columns.front()), loaded_.cells(columns.back()))};
  if (request.is("NextBatch")) {
    return next_batch(columns, static_cast<std::size_t>(integer_of(request.call, "size")));
  }
  std::vector<tensor> results;  // An initialiser list would copy the rows.
  if (request.is("Design")) {
    results.push_back(design(columns, integer_of(request.call, "intercept", 1) != 0));
  } else if (request.is("Column")) {
    results.push_back(design(columns, false));
    results[0].shape.pop_back();
  } else if (request.is("Category")) {
    std::vector<std::int64_t> levels;
    for (const double cell : loaded_.cells(columns[0])) {
      levels.push_back(std::isnan(cell) ? -1 : static_cast<std::int64_t>(cell));
    }
    results.push_back(make_integers(std::move(levels)));
  } else if (request.is("Reset") || request.is("Loaded")) {
    if (request.is("Reset")) {
      epoch_ = position_ = 0;
      order_.clear();
    }
    results.push_back(make_trigger());
  } else {
    request.reject_operation();
  }
  return results;
}

bool data_source::exchange(optimizers::state& saved) {
  if (hash_.empty()) {
    messages::content_hash hash;
    hash.add(loaded_.rows);
    for (std::size_t c = 0; c < loaded_.columns.size(); ++c) {
      hash.add(std::as_bytes(loaded_.cells(c)));
    }
    hash_ = hash.hex();
  }
  auto stored = hash_;
  exchange_values(saved, stored, epoch_, position_);
  if (saved.reading()) order_.clear();
  return stored == hash_;
}

}  // namespace starling::programs
