#include "optimizers/datasets/typed/typed_examples.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <string>
#include <utility>

#include "optimizers/core/data/missing_code.hpp"
#include "optimizers/core/data/table_summary.hpp"
#include "optimizers/datasets/table/left_out_rows.hpp"
#include "optimizers/datasets/typed/profile_table.hpp"
#include "optimizers/datasets/typed/table_encoder.hpp"

namespace starling::optimizers {

namespace {

/// Hashes with their rows, sorted. They are uniform, so their first bits nearly sort them.
std::vector<std::pair<std::uint64_t, std::uint32_t>> rows_by_hash(
    std::span<const std::uint64_t> hashes) {
  constexpr unsigned bits = 16;
  std::vector<std::uint32_t> ends((1U << bits) + 1);
  for (const auto hash : hashes) ++ends[(hash >> (64 - bits)) + 1];
  std::partial_sum(ends.begin(), ends.end(), ends.begin());
  std::vector<std::pair<std::uint64_t, std::uint32_t>> order(hashes.size());
  for (std::uint32_t row = 0; row < hashes.size(); ++row)
    order[ends[hashes[row] >> (64 - bits)]++] = {hashes[row], row};
  std::uint32_t begin = 0;
  for (const auto end : ends)
    std::sort(order.begin() + std::exchange(begin, end), order.begin() + end);
  return order;
}

class example_maker {
 public:
  explicit example_maker(decided_schema decided)
      : schema_(*decided.schema), decided_(std::move(decided)), features_(schema_.inputs()) {}

  std::optional<data_error> add(typed_site& site) {
    auto& table = site.table;
    const auto choice = table.choice(!site.told.site.empty());
    if (!choice) return table.error(choice.error());
    const auto encoder = table_encoder::of(table, schema_, schema_.label().name, *choice);
    if (!encoder) return encoder.error();
    for (const auto& name :
         {encoder->label().empty() ? schema_.label().name : "", encoder->absent_group()}) {
      if (!name.empty()) return table.error(find_column(table.names(), name).error());
    }
    std::size_t examples = table.rows().size();
    for (const auto& part : parts_) examples += part.size();
    if (auto wrong = table.size_error(examples, features_)) return wrong;
    const std::array before{parts_[0].size(), parts_[1].size(), parts_[2].size()};
    const auto unlabelled = place_rows(table, *encoder);
    if (parts_[0].size() == before[0]) {
      return table.error({0,
                          "a row to learn from, with a label that the sites have agreed on",
                          "none among " + std::to_string(table.rows().size()) + " rows",
                          {run_cause::tables_differ}});
    }
    if (!site.told.site.empty())
      out_.members.push_back(
          {site.told.site, parts_[0].size() - before[0], parts_[2].size() - before[2]});
    summary_.validation_by_site.push_back(parts_[1].size() - before[1]);
    add_remarks(site, *encoder, unlabelled);
    return std::nullopt;
  }

  /// `like`: the options of a site; null where this process has none.
  data_split finish(const std::string& name, const starling::dataset::csv* like) && {
    auto inputs = inputs_of_schema(schema_);
    std::array<std::shared_ptr<const dataset>, 3> sets;
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      auto& part = parts_[i];
      part.name = name;
      part.features = features_;
      part.classes = inputs.classes.size();
      part.class_names = inputs.classes;
      part.feature_names = inputs.inputs;
      part.target_name = inputs.label;
      part.reader = reader_version::v3;
      if (like != nullptr) part.shape = like->shape;
      sets[i] = std::make_shared<const dataset>(std::move(part));
    }
    summary_.name = name;
    for (const auto& column : schema_.columns) summary_.columns.push_back(summary_of(column));
    summary_.train = sets[0]->size();
    summary_.validation = sets[1]->size();
    summary_.test = sets[2]->size();
    for (const auto& line : column_lines(summary_)) out_.remarks.push_back("  " + line);
    out_.remarks.insert(out_.remarks.end(), decided_.remarks.begin(), decided_.remarks.end());
    out_.causes.merge(decided_.causes);
    out_.train = sets[0];
    if (schema_.split.validation_fraction > 0) out_.validation = sets[1];
    out_.test = sets[2];
    out_.scaling = std::move(inputs.scaling);
    out_.target = inputs.target;
    out_.cell_units = std::move(inputs.cell_units);
    if (!out_.members.empty() || like == nullptr)
      out_.class_counts = std::move(decided_.class_counts);
    out_.schema = decided_.schema;
    out_.table = std::make_shared<const table_summary>(std::move(summary_));
    return std::move(out_);
  }

 private:
  /// Returns the lines of the rows without a known label.
  std::vector<std::uint64_t> place_rows(const typed_table& table, const table_encoder& encoder) {
    const auto hashes = encoder.row_hashes();
    const auto order = rows_by_hash(hashes);
    std::vector<row_place> places(order.size());
    std::vector<std::uint64_t> unlabelled;
    for (std::size_t row = 0; row < places.size(); ++row) {
      places[row] = encoder.place_of(row, hashes[row]);
      if (places[row] == row_place::unlabelled) unlabelled.push_back(table.line(row));
    }
    std::array sizes{parts_[0].size(), parts_[1].size(), parts_[2].size(), std::size_t{0}};
    std::vector<std::uint32_t> positions(order.size());
    for (const auto& [hash, row] : order)
      positions[row] = static_cast<std::uint32_t>(sizes[static_cast<std::size_t>(places[row])]++);
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      parts_[i].targets.resize(sizes[i]);
      parts_[i].inputs.resize(sizes[i] * features_);
    }
    for (std::size_t row = 0; row < places.size(); ++row) {
      // The examples are written in no order, which the processor cannot foresee.
      constexpr std::size_t ahead = 16;
      if (const auto next = row + ahead;
          next < places.size() && places[next] != row_place::unlabelled) {
        const auto& later = parts_[static_cast<std::size_t>(places[next])];
        const float* inputs = later.inputs.data() + positions[next] * features_;
        __builtin_prefetch(inputs, 1);
        __builtin_prefetch(inputs + features_, 1);
        __builtin_prefetch(&later.targets[positions[next]], 1);
      }
      if (places[row] == row_place::unlabelled) continue;
      auto& part = parts_[static_cast<std::size_t>(places[row])];
      encoder.write_inputs(row,
                           std::span(part.inputs).subspan(positions[row] * features_, features_));
      part.targets[positions[row]] = encoder.target(row);
    }
    return unlabelled;
  }

  /// Only the numbers that the model gets count.
  [[nodiscard]] std::optional<std::string> missing_code_in(const typed_table& table,
                                                           std::size_t position) const {
    const auto is_here = [&](const std::string& name) {
      const auto found = find_column(table.names(), name);
      return found && *found == position;
    };
    const auto numbers = table.source().all.columns[position]->numbers();
    if (std::ranges::none_of(numbers, [](double x) { return x < 0; })) return std::nullopt;
    const auto is_learned = [&](const schema_column& one) {
      return (one.use == column_use::input || one.use == column_use::label) &&
             one.type == column_type::number && is_here(one.name);
    };
    const auto is_settled = [&](const starling::dataset::variable& one) {
      return has_no_missing_code(one.missing) && is_here(one.name);
    };
    if (std::ranges::none_of(schema_.columns, is_learned) ||
        std::ranges::any_of(table.options().variables, is_settled))
      return std::nullopt;
    std::vector<double> used;
    for (const auto row : table.rows()) {
      if (row < numbers.size()) used.push_back(numbers[row]);
    }
    return undeclared_missing_code(used);
  }

  void add_remarks(const typed_site& site, const table_encoder& encoder,
                   const std::vector<std::uint64_t>& unlabelled) {
    const auto& table = site.table;
    const auto lead = site.told.site.empty() ? "" : site.told.site + ": ";
    auto& remarks = out_.remarks;
    remarks.push_back("read " + table.options().path.filename().string() + ": " + table.format() +
                      ", " + std::to_string(table.rows().size()) + " rows");
    remarks.insert(remarks.end(), table.source().remarks.begin(), table.source().remarks.end());
    out_.causes.insert(table.source().causes.begin(), table.source().causes.end());
    for (std::size_t i = 0; i < table.names().size(); ++i) {
      const auto& remark = table.source().all.columns[i]->remark;
      if (!remark.empty())
        remarks.emplace_back(lead)
            .append("'")
            .append(table.names()[i])
            .append("': ")
            .append(remark);
      const auto& name = table.names()[i];
      if (const auto code = missing_code_in(table, i)) {
        remarks.push_back(attributed(out_.causes, {run_cause::undeclared_missing_code, name},
                                     (lead + "'").append(name).append("': ").append(*code)));
      }
    }
    for (const auto& remark : encoder.remarks()) remarks.push_back(lead + remark);
    if (unlabelled.empty()) return;
    remarks.push_back(attributed(out_.causes, {run_cause::rows_left_out, schema_.label().name},
                                 lead + "left out: " + std::to_string(unlabelled.size()) +
                                     (unlabelled.size() == 1 ? " row" : " rows") +
                                     " without a known label, on " + lines_text(unlabelled)));
  }

  const typed_schema& schema_;
  decided_schema decided_;
  std::size_t features_;
  std::array<dataset, 3> parts_;  ///< By `row_place`.
  table_summary summary_;
  data_split out_;
};

}  // namespace

messages::result<typed_site, data_error> read_typed_site(std::string name,
                                                         const starling::dataset::csv& options,
                                                         std::optional<std::string> bytes) {
  auto as_trained = options;
  if (options.schema) {
    const auto& label = options.schema->label();
    if (options.label.empty()) as_trained.label = label.name;
    as_trained.regression = label.type == column_type::number;
    as_trained.detect_regression = false;
  }
  auto table = typed_table::open(as_trained, std::move(bytes));
  if (!table) return messages::failure{table.error()};
  auto profile = profile_table(*table, name.empty());
  if (!profile) return messages::failure{profile.error()};
  if (options.schema &&
      column_index(table->names()).find(options.schema->label().name) != profile->label) {
    return messages::failure{
        table->error({0,
                      "the label of the earlier training, '" + options.schema->label().name + "'",
                      "'" + options.label + "'",
                      {run_cause::bad_setting, "data.label"}})};
  }
  return typed_site{*std::move(table), {std::move(name), *std::move(profile)}};
}

messages::result<data_split, data_error> make_typed_examples(std::vector<typed_site> sites,
                                                             decided_schema decided) {
  example_maker maker(std::move(decided));
  for (auto& site : sites) {
    if (auto wrong = maker.add(site)) return messages::failure{*std::move(wrong)};
  }
  if (sites.empty()) return std::move(maker).finish("the tables of the other hosts", nullptr);
  const auto& first = sites.front().table.options();
  return std::move(maker).finish(sites.size() == 1
                                     ? first.path.filename().string()
                                     : "tables of " + std::to_string(sites.size()) + " sites",
                                 &first);
}

}  // namespace starling::optimizers
