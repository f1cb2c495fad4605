#include "optimizers/datasets/typed/decide_schema.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>

#include "messages/types/random.hpp"
#include "optimizers/core/data/scaling.hpp"
#include "optimizers/core/data/table_summary.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/datasets/table/column_roles.hpp"
#include "optimizers/datasets/typed/column_claims.hpp"
#include "optimizers/datasets/typed/level_index.hpp"
#include "optimizers/datasets/typed/site_differences.hpp"

namespace starling::optimizers {

namespace {

constexpr std::size_t levels_of_schema_max = 256;

bool are_same_name(const std::string& a, const std::string& b) {
  return in_small_letters(one_spelling(a)) == in_small_letters(one_spelling(b));
}

const column_profile& label_of(const site_profile& site) {
  return site.table.columns[site.table.label];
}

/// Release 0.5.0 ignores what profiles say of people, and all hosts must decide alike.
bool all_know_people(std::span<const site_profile> sites) {
  return std::ranges::all_of(
      sites, [](const auto& site) { return label_of(site).is(column_profile::knows_people); });
}

/// Names the identifiers that are not obviously such.
void note_identifiers(std::span<const column_claims> claims, const typed_schema& schema,
                      std::vector<std::string>& remarks) {
  constexpr std::size_t shown_max = 10;
  std::size_t count = 0;
  std::string names;
  for (std::size_t i = 0; i < claims.size(); ++i) {
    const auto& column = schema.columns[i];
    if (column.use == column_use::input || column.use == column_use::label ||
        claims[i].count(column_profile::identifies) == 0 || is_named_like_group(column.name))
      continue;
    if (++count <= shown_max) names += (count == 1 ? "'" : ", '") + column.name + "'";
  }
  if (count == 0) return;
  remarks.push_back("not learned from, since it may identify people: " + names +
                    (count > shown_max ? ", …" : "") +
                    "; to keep a column, list it in data.non_identifying, or at a federation's "
                    "sites in the data set's non_identifying");
}

/// Throws: std::invalid_argument, with the error of `decide_schema`.
class schema_decision {
 public:
  schema_decision(std::span<const site_profile> sites, std::span<const column_claims> claims,
                  const starling::dataset::csv& options, std::size_t liars)
      : sites_(sites),
        claims_(claims),
        options_(options),
        liars_(liars),
        knows_people_(all_know_people(sites)) {}

  typed_schema run(std::uint64_t seed) && {
    if (claims_.size() > table_columns_max)
      throw std::invalid_argument("the sites have too many different columns");
    if (options_.test_fraction + options_.validation_fraction >= 1) {
      throw std::invalid_argument(
          "data.test_fraction and data.validation_fraction leave no row to learn from");
    }
    std::vector<double> rows;
    for (const auto& site : sites_) rows.push_back(static_cast<double>(site.table.rows));
    winsorise(rows, liars_);
    for (const double count : rows) out_.rows += static_cast<std::uint64_t>(count);
    const auto& label = find_label();
    for (const auto& column : claims_)
      out_.columns.push_back(&column == &label ? decide_label(column) : decide_column(column));
    choose_group();
    require_inputs();
    check_given_names();
    out_.where = options_.where;
    out_.split = {messages::substream(seed, "row places"), options_.test_fraction,
                  options_.validation_fraction, has_few_combinations()};
    return std::move(out_);
  }

 private:
  using trait = column_profile::trait;
  using scaling = starling::dataset::scaling;

  /// Whether an honest site says so, of a trait that release 0.5.0 lacks.
  [[nodiscard]] bool is_attested(const column_claims& column, trait one) const {
    return knows_people_ && column.count(one) > liars_;
  }

  [[nodiscard]] const column_claims& find_label() const {
    for (const auto& column : claims_) {
      const auto votes = std::ranges::count_if(
          column.all(), [](const auto& said) { return said.column == &label_of(*said.site); });
      if (static_cast<std::size_t>(votes) + liars_ >= sites_.size()) return column;
    }
    std::string text = "the sites have different labels; data.label names one for all:";
    for (const auto& site : sites_)
      text += "\n  " + site.site + ": '" + label_of(site).column + "'";
    throw std::invalid_argument(text);
  }

  [[nodiscard]] bool is_quantity(const column_claims& label, std::size_t classes) const {
    if (options_.regression || !options_.detect_regression) return options_.regression;
    if (label.type() != column_type::number || label.count(trait::is_code) > liars_) return false;
    const auto many = std::ranges::count_if(label.all(), [](const auto& said) {
      const auto& own = *said.column;
      return own.distinct > classes_without_doubt ||
             (own.is(trait::has_fractions) && own.is(trait::hardly_repeats));
    });
    return static_cast<std::size_t>(many) > liars_ ||
           (liars_ == 0 && classes > 2 * classes_without_doubt);
  }

  [[nodiscard]] schema_column decide_label(const column_claims& label) const {
    schema_column out{label.name(), column_type::category, column_use::label};
    const auto by_site = label.spelled_levels();
    std::vector<double> sizes;
    for (const auto& own : by_site) sizes.push_back(static_cast<double>(own.size()));
    winsorise(sizes, liars_);
    const auto honest = static_cast<std::size_t>(std::ranges::max(sizes)) * sites_.size();
    out.levels = merge_levels(by_site, std::min(honest, classes_max));
    if (is_quantity(label, out.levels.size())) {
      out.type = column_type::number;
      out.levels.clear();
      out.unit = label.unit();
      add_scale(label, out);
    } else if (out.levels.size() < 2) {
      throw std::invalid_argument(
          "'" + out.name + "', the label, needs two classes" +
          (sites_.size() > 1 ? " that some site has in three rows or more, each of another person"
                             : "") +
          (out.levels.empty() ? "" : ", and has only '" + out.levels.front() + "'") +
          "; data.label names another column, and data.regression: true learns numbers");
    }
    return out;
  }

  /// Sets the scale, and returns whether the sites' numbers may differ.
  bool add_scale(const column_claims& column, schema_column& out) const {
    if (options_.scale == scaling::given) {
      for (const auto& one : options_.given) {
        if (!are_same_name(one.name, out.name)) continue;
        out.offset = out.fill = one.mean;
        out.factor = factor_for(one.deviation);
      }
      return true;
    }
    const auto [centre, width] = column.pooled(options_.scale == scaling::range);
    // As float32, which is how arrays are scaled, unless that would lose the differences.
    const double rounded = static_cast<float>(centre);
    out.fill = std::abs(rounded - centre) <= width / 100 ? rounded : centre;
    const bool is_binary = column.count(trait::is_binary) >= column.count(trait::has_values) &&
                           out.type == column_type::number;
    if (options_.scale != scaling::none && !is_binary) {
      out.offset = out.fill;
      out.factor = factor_for(width);
    }
    return width > 0;
  }

  [[nodiscard]] static column_use use_by_content(const column_claims& column) {
    if (column.all_say(trait::is_identifier)) return column_use::identifier;
    if (column.all_say(trait::is_consecutive) && column.count(trait::starts_count) > 0)
      return column_use::row_counter;
    return column.all_say(trait::copies_label) ? column_use::label_copy : column_use::input;
  }

  [[nodiscard]] schema_column decide_column(const column_claims& column) const {
    schema_column out{column.name(), column.type()};
    const auto sites = column.all().size();
    if (sites == 0) return {out.name, column_type::category, column_use::not_chosen};
    if (2 * sites < sites_.size()) return {out.name, out.type, column_use::few_sites};
    const bool is_chosen = column.all_say(trait::is_chosen);
    if (column.count(trait::has_values) == 0) return {out.name, out.type, column_use::empty};
    if (!is_chosen && column.count(trait::is_group) > 0 && is_named_like_group(out.name))
      return {out.name, out.type, column_use::group};
    if (is_attested(column, trait::is_person) && sites == sites_.size())
      return {out.name, out.type, column_use::group};
    if (is_attested(column, trait::identifies)) return {out.name, out.type, column_use::identifier};
    out.may_be_absent = sites < sites_.size();
    const bool day_first = column.count(trait::is_day_first) > liars_;
    if (day_first != (column.count(trait::is_month_first) > liars_))
      out.order = day_first ? date_order::day_first : date_order::month_first;
    out.marks_missing = out.may_be_absent || column.count(trait::has_missing) > 0;
    if (!is_chosen) out.use = use_by_content(column);
    bool is_told = column.count(trait::has_moments) > 0 || options_.scale == scaling::given;
    bool varies = false;
    if (out.type == column_type::category) {
      out.levels = merge_levels(column.spelled_levels(), levels_of_schema_max);
      out.pools_others =
          column.count(trait::has_others) > 0 || out.levels.size() == levels_of_schema_max;
      is_told = !out.levels.empty();
      varies = out.levels.size() > 1 || out.pools_others;
    } else {
      out.unit = column.unit();
      varies = add_scale(column, out);
    }
    if (out.use != column_use::input) return out;
    if (!is_told) return {out.name, out.type, column_use::rare_values};
    if (varies || out.marks_missing || is_chosen) return out;
    return {out.name, out.type, column_use::constant};
  }

  /// The user's, or else that with the fewest values, whose groups contain the others'. One that
  /// keeps each person's rows together comes first.
  void choose_group() {
    schema_column* chosen = nullptr;
    std::pair best(true, UINT32_MAX);
    for (std::size_t i = 0; i < claims_.size(); ++i) {
      auto& column = out_.columns[i];
      const bool is_candidate = column.use == column_use::group;
      if (is_candidate) column.use = column_use::identifier;
      if (!options_.group.empty()) {
        if (are_same_name(column.name, options_.group)) chosen = &column;
        continue;
      }
      const std::pair rank(is_attested(claims_[i], trait::divides_people),
                           most_distinct(claims_[i]));
      if (!is_candidate || rank >= best) continue;
      best = rank;
      chosen = &column;
    }
    if (!options_.group.empty() && (chosen == nullptr || chosen->use == column_use::label))
      throw std::invalid_argument("data.group must be the name of a column beside the label");
    if (chosen != nullptr) *chosen = {chosen->name, column_type::category, column_use::group};
  }

  static std::uint32_t most_distinct(const column_claims& column) {
    std::uint32_t most = 1;
    for (const auto& said : column.all()) most = std::max(most, said.column->distinct);
    return most;
  }

  /// A counter is better than nothing, as in a time series.
  void require_inputs() {
    const bool has_inputs = out_.inputs() > 0;
    std::string reasons;
    for (auto& column : out_.columns) {
      if (!has_inputs && column.use == column_use::row_counter) column.use = column_use::input;
      if (column.use == column_use::input || column.use == column_use::label) continue;
      column = {column.name, column.type, column.use};
      if (reasons.size() < 1'000)
        reasons += "\n  '" + column.name + "': " + describe_column(summary_of(column));
    }
    if (out_.inputs() == 0) {
      throw std::invalid_argument(
          "there is no column to learn from besides '" + out_.label().name +
          "'; data.columns keeps what it names, and data.non_identifying an identifier" + reasons);
    }
  }

  void check_given_names() const {
    for (const auto& one : options_.given) {
      const bool is_known = std::ranges::any_of(out_.columns, [&](const auto& column) {
        return column.type != column_type::category && are_same_name(column.name, one.name);
      });
      if (!is_known && options_.scale == scaling::given)
        throw std::invalid_argument("data.given: '" + one.name + "' is no column of numbers");
    }
  }

  [[nodiscard]] bool has_few_combinations() const {
    double combinations = 1;
    for (std::size_t i = 0; i < claims_.size(); ++i) {
      const auto& column = out_.columns[i];
      if (column.use != column_use::input) continue;
      const auto distinct = std::max<std::size_t>(most_distinct(claims_[i]), column.levels.size());
      if (distinct >= distinct_told_max) return false;
      combinations *= static_cast<double>(distinct + (column.marks_missing ? 1 : 0));
    }
    return 2 * combinations <= static_cast<double>(out_.rows);
  }

  std::span<const site_profile> sites_;
  std::span<const column_claims> claims_;
  const starling::dataset::csv& options_;
  std::size_t liars_;
  bool knows_people_;
  typed_schema out_;
};

std::vector<std::uint64_t> pooled_class_counts(std::span<const site_profile> sites,
                                               const schema_column& label, std::size_t liars) {
  std::vector<double> totals;
  for (const auto& site : sites) {
    if (label.levels.empty() || site.table.class_counts.empty()) return {};
    double& total = totals.emplace_back();
    for (const auto count : site.table.class_counts) total += static_cast<double>(count);
  }
  auto limits = totals;
  winsorise(limits, liars);
  const level_index classes(label.levels);
  std::vector<std::uint64_t> counts(label.levels.size());
  for (std::size_t s = 0; s < sites.size(); ++s) {
    const auto& told = sites[s].table.class_counts;
    const double share = std::min(1.0, limits[s] / totals[s]);
    for (std::size_t i = 0; i < told.size(); ++i) {
      if (const auto known = classes.find(label_of(sites[s]).levels[i]))
        counts[*known] +=
            static_cast<std::uint64_t>(std::ceil(static_cast<double>(told[i]) * share));
    }
  }
  return counts;
}

}  // namespace

messages::result<decided_schema, std::string> decide_schema(std::span<const site_profile> sites,
                                                            const starling::dataset::csv& options,
                                                            std::uint64_t seed) try {
  if (sites.empty()) return messages::failure{std::string("no site has described its table")};
  const auto liars = std::min(options.liars, (sites.size() - 1) / 2);
  const auto claims = claims_by_column(sites, liars);
  decided_schema out{options.schema};
  if (out.schema) {
    note_departures(sites, options, out.remarks, out.causes);
  } else {
    out.schema = std::make_shared<const typed_schema>(
        schema_decision(sites, claims, options, liars).run(seed));
    note_differences(claims, *out.schema, options, out.remarks, out.causes);
    note_identifiers(claims, *out.schema, out.remarks);
    const auto& label = out.schema->label();
    if (label.type == column_type::number && !options.regression) {
      out.remarks.push_back("'" + label.name +
                            "' has many different numbers, so it is predicted as a quantity; "
                            "data.regression: false makes them classes");
    }
  }
  out.class_counts = pooled_class_counts(sites, out.schema->label(), liars);
  return out;
} catch (const std::invalid_argument& error) {
  return messages::failure{std::string(error.what())};
}

}  // namespace starling::optimizers
