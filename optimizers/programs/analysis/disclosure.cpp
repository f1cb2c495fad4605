#include "optimizers/programs/analysis/disclosure.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <sstream>
#include <utility>

#include "messages/text/listed.hpp"
#include "messages/text/number_format.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/programs/graph/data_calls.hpp"
#include "optimizers/programs/graph/program_error.hpp"

namespace starling::programs {
namespace {

/// Names in the provenance of all exits together.
constexpr std::size_t provenance_names_max = 1'000'000;

std::string listed_names(const std::set<std::string>& names) {
  std::vector<std::string> shown;
  for (const auto& name : names) shown.push_back(name == "*" ? "all columns" : name);
  return messages::listed(shown);
}

std::string counted(double count, const char* unit) {
  const auto digits = count < 1e18 ? messages::grouped(static_cast<std::uint64_t>(count))
                                   : std::string("more than 10^18");
  return digits + ' ' + unit + (count == 1 ? "" : "s");
}

/// Such as `hessian 3×3`.
std::string name_and_shape(const disclosed_value& sent) {
  auto text = sent.name;
  if (sent.type.elements == element::uint8)
    return text + " of at most " + counted(number_count(sent.type), "byte");
  const char* separator = " ";
  for (const auto size : sent.type.shape) {
    text += std::exchange(separator, "×");
    text += size >= 0 ? std::to_string(size) : size == rows_axis ? "rows" : "sites";
  }
  return text;
}

std::string nature_of(const disclosed_value& sent) {
  const auto columns = sent.origin.columns.empty() ? "" : listed_names(sent.origin.columns);
  std::string text = "public values";
  if (sent.level == grade::summary) text = "sums over rows";
  if (sent.level == grade::opaque) text = "results of " + listed_names(sent.origin.components);
  if (sent.level == grade::rows)
    text = "VALUES OF SINGLE ROWS" + (columns.empty() ? "" : ", from " + columns);
  if (sent.level != grade::open && sent.kind == "send") text += ", not added to other sites'";
  if (sent.to == centre) return text + ", to the centre";
  return text + (sent.to == all_sites ? ", to all sites" : ", to " + sent.to);
}

void write_line(std::ostream& to, std::string label, const std::string& text) {
  label.resize(8, ' ');
  to << label << messages::printable(text) << '\n';
}

/// One line for each run of values of the same nature.
void write_values(std::ostream& to, const disclosure& leaves, bool of_rows) {
  std::vector<std::pair<std::string, std::vector<std::string>>> lines;
  for (const auto& sent : leaves.values) {
    if ((sent.level == grade::rows) != of_rows) continue;
    if (lines.empty() || lines.back().first != nature_of(sent))
      lines.emplace_back(nature_of(sent), std::vector<std::string>{});
    lines.back().second.push_back(name_and_shape(sent));
  }
  for (const auto& [nature, names] : lines)
    write_line(to, of_rows ? "reveals" : "sends", messages::listed(names) + ": " + nature);
}

std::string totals_of(const disclosure& leaves) {
  const auto numbers = [&leaves](std::int64_t rows, std::int64_t sites) {
    return leaves.numbers({.rows = rows, .sites = sites});
  };
  auto text = "at most " + counted(leaves.rounds, "round") + " and ";
  text += counted(numbers(0, 0), "number");
  if (numbers(0, 1) > numbers(0, 0)) text += ", and more with each site";
  if (numbers(1, 1) > numbers(0, 1))
    return text + ", and " + counted(numbers(1, 1) - numbers(0, 1), "number") + " for each row";
  return text + (leaves.reveals_rows() ? "" : "; nothing per row");
}

/// Replaces derived columns by their sources, and adds up the noise.
void add_data_calls(const std::vector<node>& part, disclosure& leaves) {
  std::map<std::string, optimizers::cohort> cohorts;
  std::set<std::string> texts;
  const auto note = [&](const std::string& text) {
    if (texts.insert(text).second) leaves.cohorts.push_back(text);
  };
  for_each_node(part, [&](const node& each) {
    if (role_of(each) != role::data || each.operation != "Cohort") return;
    const auto& own = cohorts[text_of(each, "slot")] = cohort_of(each);
    leaves.columns.merge(own.sources());
    leaves.names_site = leaves.names_site || own.names_site();
    for (const auto& [column, codes] : own.missing_codes)
      note(column + " is missing for " + messages::listed(codes));
    for (std::size_t i = 0; i < own.derived.size(); ++i) {
      const auto& text = texts_of(each, "derive")[2 * i + 1];
      note(own.derived[i].first == text ? text : own.derived[i].first + " = " + text);
    }
    if (own.filter) note("only rows where " + text_of(each, "where"));
  });
  double precision = 0;
  for_each_repeated(part, [&](const node& each, double times) {
    const bool is_data = role_of(each) == role::data;
    if (!role_of(each) || (is_data && each.operation == "Cohort")) return;
    if (is_data && each.operation == "NoisySums")
      precision += times / std::pow(noise_of(each), 2);
    else
      leaves.reads_exactly = true;
    for (const auto& column : texts_of(each, "columns"))
      if (is_data && cohorts[text_of(each, "slot")].find(column) == nullptr)
        leaves.columns.insert(column);
  });
  if (precision > 0) leaves.noise = 1 / std::sqrt(precision);
}

void add_parameters(const std::vector<node>& part, const type_table& types, disclosure& leaves) {
  std::map<std::string, std::int64_t> widths;  // by the result of each Cross
  for_each_node(part, [&](const node& each) {
    for (std::size_t i = 0; is_starling(each, "Cross") && i < each.inputs.size(); ++i) {
      const auto& shape = types.at(each.inputs[i]).shape;
      auto& width = widths[each.outputs.front()];
      width = std::max(width, shape.size() == 2 ? shape[1] : 1);
    }
  });
  for (auto& sent : leaves.values) {
    for (const auto& sum : sent.origin.sums)
      sent.parameters = std::max(sent.parameters, widths[sum]);
    leaves.parameters = std::max(leaves.parameters, sent.parameters);
  }
}

}  // namespace

double disclosure::numbers(axis_sizes axes) const {
  double count = 0;
  for (const auto& sent : values) count += sent.times * number_count(sent.type, axes);
  return count;
}

bool disclosure::reveals_rows() const {
  return std::any_of(values.begin(), values.end(),
                     [](const disclosed_value& sent) { return sent.level == grade::rows; });
}

provenance disclosure::origin() const {
  provenance all;
  for (const auto& sent : values) {
    all.columns.insert(sent.origin.columns.begin(), sent.origin.columns.end());
    all.components.insert(sent.origin.components.begin(), sent.origin.components.end());
    all.sums.insert(sent.origin.sums.begin(), sent.origin.sums.end());
  }
  return all;
}

disclosure derive_disclosure(const std::vector<node>& part, const type_table& types,
                             const grade_table& grades) {
  disclosure leaves;
  std::size_t names = 0;
  bool is_round_open = false;  // transmissions that follow each other travel together
  for_each_repeated(part, [&](const node& each, double times) {
    if (role_of(each) == role::protocol) leaves.protocols.insert(text_of(each, "slot"));
    if (role_of(each) == role::data) {
      const auto& columns = texts_of(each, "columns");

      const bool reads = std::any_of(each.outputs.begin(), each.outputs.end(),
                                     [&](auto& name) { return grades.of(name) == grade::rows; });
      if (reads && columns.empty() && each.operation != "Design") leaves.columns.insert("*");
    }
    const bool transmits = is_starling(each, "Transmit");
    if (!std::exchange(is_round_open, transmits) && transmits) leaves.rounds += times;
    for (std::size_t i = 0; transmits && i < each.inputs.size(); ++i) {
      const auto& name = each.inputs[i];
      auto origin = grades.provenance_of(name);
      names += origin.columns.size() + origin.components.size() + origin.sums.size() +
               origin.reads.size() + origin.tables.size();
      if (leaves.values.size() == exits_max || names > provenance_names_max)
        throw program_error(fault::malformed, describe(each) + ": a part sends at most " +
                                                  std::to_string(exits_max) + " values, from " +
                                                  "a million columns and sums in all");
      leaves.values.push_back({texts_of(each, "names")[i], text_of(each, "kind"),
                               text_of(each, "to"), types.at(name), grades.of(name), times,
                               std::move(origin)});
    }
  });
  add_data_calls(part, leaves);
  add_parameters(part, types, leaves);
  return leaves;
}

std::string to_text(const disclosure& leaves, const std::string& rows_read) {
  std::ostringstream text;
  write_values(text, leaves, true);
  const auto columns = leaves.columns.empty() ? "no column" : listed_names(leaves.columns);
  write_line(text, "reads", rows_read.empty() ? columns : columns + " (" + rows_read + ')');
  for (const auto& line : leaves.cohorts) write_line(text, "cohort", line);
  write_values(text, leaves, false);
  if (leaves.noise > 0) {
    text.precision(4);
    text << "noise   epsilon " << optimizers::epsilon_spent({leaves.noise, 1, 1}, 1e-5)
         << " at delta 1e-5 for each row"
         << (leaves.reads_exactly ? ", but it ALSO READS WITHOUT NOISE\n" : "\n");
  }
  if (!leaves.protocols.empty())
    write_line(text, "sends",
               "the own messages of the protocols " + listed_names(leaves.protocols));
  write_line(text, "in all", totals_of(leaves));
  return text.str();
}

}  // namespace starling::programs
