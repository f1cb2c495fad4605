#include "optimizers/datasets/schema/unify.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/schema/majority_spelling.hpp"
#include "optimizers/datasets/table/spellings.hpp"

namespace starling::optimizers {
namespace {

using reported_kind = input_name::kind;

/// One input of a site with all that is reported of it.
struct reported_input {
  input_name name;
  float offset = 0;
  float factor = 1;
  float missing = std::numeric_limits<float>::quiet_NaN();
  float mean = 0;
  float deviation = 0;
};

/// A site's schema in a form that can be edited.
struct site_draft {
  std::string name;
  table_schema schema;  ///< Its inputs and their numbers are stale until `finish`.
  site_summary summary;
  std::vector<reported_input> inputs{};
  std::vector<input_name> constants{};

  explicit site_draft(const member_schema& site)
      : name(site.name),
        schema(site.schema),
        summary(site.schema.summary.value_or(site_summary{})) {
    for (std::size_t i = 0; i < schema.inputs.size(); ++i) {
      auto& one = inputs.emplace_back(reported_input{parse_input_name(schema.inputs[i])});
      const auto take = [i](const std::vector<float>& from, float& to) {
        if (i < from.size()) to = from[i];
      };
      take(schema.scaling.offset, one.offset);
      take(schema.scaling.factor, one.factor);
      take(schema.scaling.missing, one.missing);
      take(summary.means, one.mean);
      take(summary.deviations, one.deviation);
    }
    for (const auto& one : summary.constants) constants.push_back(parse_input_name(one));
  }

  table_schema finish() {
    schema.inputs.clear();
    schema.scaling = {};
    std::vector<float> means;
    std::vector<float> deviations;
    for (const auto& one : inputs) {
      schema.inputs.push_back(to_string(one.name));
      schema.scaling.offset.push_back(one.offset);
      schema.scaling.factor.push_back(one.factor);
      schema.scaling.missing.push_back(one.missing);
      means.push_back(one.mean);
      deviations.push_back(one.deviation);
    }
    if (!summary.means.empty()) {  // the target's stay at the end
      means.push_back(summary.means.back());
      deviations.push_back(summary.deviations.back());
      summary.means = std::move(means);
      summary.deviations = std::move(deviations);
    }
    schema.summary = std::move(summary);
    return std::move(schema);
  }

  [[nodiscard]] std::vector<std::string> words_in(const std::string& column) const {
    std::vector<std::string> words;
    for (const auto& one : inputs) {
      if (one.name.what == reported_kind::word && one.name.column == column) {
        words.push_back(one.name.word);
      }
    }
    return words;
  }
  [[nodiscard]] bool doubts_label() const {
    return summary.label_is_guessed && schema.classes.size() == 1;
  }
};

class schema_unifier {
 public:
  explicit schema_unifier(std::span<const member_schema> sites)
      : sites_(sites.begin(), sites.end()) {}

  std::vector<std::string> write_to(std::span<member_schema> out) {
    unify_column_names();
    settle_label();
    keep_constants();
    turn_booleans_into_numbers();
    unify_classes();
    unify_words();
    for (std::size_t s = 0; s < out.size(); ++s) out[s].schema = sites_[s].finish();
    return std::move(remarks_);
  }

  [[nodiscard]] const attributions& causes() const { return causes_; }

 private:
  void unify_column_names() {
    spellings_by_site names(sites_.size());
    for (std::size_t s = 0; s < sites_.size(); ++s) {
      names[s].push_back(&sites_[s].schema.label);
      for (auto& one : sites_[s].inputs) names[s].push_back(&one.name.column);
      for (auto& one : sites_[s].constants) names[s].push_back(&one.column);
    }
    note_changes("columns", adopt_majority_spelling(names, spelled::column));
  }

  /// The label that one table of all rows would have, where some site's guess has one class.
  [[nodiscard]] std::optional<std::string> better_label() const {
    spellings_by_site classes;
    std::vector<std::string> copies;
    copies.reserve(sites_.size());
    for (const auto& site : sites_) {
      if (!site.doubts_label()) return site.schema.label;
      classes.push_back({&copies.emplace_back(site.schema.classes.front())});
    }
    adopt_majority_spelling(classes, spelled::word);
    if (std::ranges::count(copies, copies.front()) != std::ssize(copies)) return std::nullopt;
    const auto& inputs = sites_.front().inputs;
    for (auto one = inputs.rbegin(); one != inputs.rend(); ++one) {
      if (one->name.what == reported_kind::word) return one->name.column;
    }
    return std::nullopt;
  }

  void settle_label() {
    const auto label = better_label();
    if (!label && sites_.size() > 1) {
      remarks_.push_back("'" + sites_.front().schema.label +
                         "' is taken for the label although each site has one value in it; "
                         "data.label names another");
    }
    if (!label) return;
    for (auto& site : sites_) {
      if (!site.doubts_label() || site.schema.label == *label) continue;
      auto classes = site.words_in(*label);
      if (classes.empty()) continue;
      remarks_.push_back(site.name + ": the label is '" + *label + "', since '" +
                         site.schema.label + "' has one value");
      std::erase_if(site.inputs, [&](const auto& one) { return one.name.column == *label; });
      site.schema.label = *label;
      site.schema.classes = std::move(classes);
      site.summary.class_counts.clear();
    }
  }

  void keep_constants() {
    std::map<std::string, bool> holds_numbers;  // by column, where it varies
    for (const auto& site : sites_) {
      for (const auto& one : site.inputs) {
        holds_numbers[one.name.column] |= one.name.what == reported_kind::number;
      }
    }
    for (auto& site : sites_) {
      for (const auto& one : site.constants) {
        const auto elsewhere = holds_numbers.find(one.column);
        if (elsewhere == holds_numbers.end()) continue;
        if (elsewhere->second && !read_boolean(one.word)) continue;
        site.inputs.push_back({one});
        remarks_.push_back(site.name + ": '" + one.column +
                           "' is kept, as it varies at other sites");
      }
    }
  }

  void turn_booleans_into_numbers() {
    std::map<std::string, bool> is_binary;  // by column that holds numbers at some site
    for (const auto& site : sites_) {
      for (const auto& one : site.inputs) {
        if (one.name.what != reported_kind::number) continue;
        is_binary.try_emplace(one.name.column, true).first->second &=
            are_zeros_and_ones(one.mean, one.deviation);
      }
    }
    for (auto& site : sites_) {
      std::set<std::string> columns;
      for (const auto& one : site.inputs) {
        const auto numbers = is_binary.find(one.name.column);
        const bool fits = numbers != is_binary.end() && numbers->second;
        if (fits && one.name.what == reported_kind::word) columns.insert(one.name.column);
      }
      for (const auto& column : columns) read_as_numbers(site, column);
    }
  }

  void read_as_numbers(site_draft& site, const std::string& column) {
    if (!are_booleans(site.words_in(column))) return;
    for (auto& one : site.inputs) {  // `agree` takes an input that is named twice for one
      if (one.name.column != column || one.name.what != reported_kind::word) continue;
      one = {{column, is_missing(one.name.word) ? reported_kind::missing : reported_kind::number}};
    }
    remarks_.push_back(site.name + ": the truth values in '" + column + "' count as 1 and 0");
  }

  void unify_classes() {
    spellings_by_site classes(sites_.size());
    for (std::size_t s = 0; s < sites_.size(); ++s) {
      for (auto& name : sites_[s].schema.classes) classes[s].push_back(&name);
    }
    note_changes("classes", adopt_majority_spelling(classes, spelled::word));
    note_isolated("class", sites_.front().schema.label, classes);
  }

  void unify_words() {
    std::map<std::string, std::map<std::size_t, std::vector<std::string*>>> columns;
    for (std::size_t s = 0; s < sites_.size(); ++s) {
      for (auto& one : sites_[s].inputs) {
        if (one.name.what == reported_kind::word)
          columns[one.name.column][s].push_back(&one.name.word);
      }
    }
    for (auto& [column, by_site] : columns) {
      spellings_by_site words(sites_.size());
      for (auto& [s, own] : by_site) words[s] = std::move(own);
      note_changes("words of '" + column + "'", adopt_majority_spelling(words, spelled::word));
      note_isolated("word of '" + column + "'", column, words);
    }
  }

  void note_changes(const std::string& what, const std::map<std::string, std::string>& changes) {
    constexpr std::size_t shown_max = 6;
    if (changes.empty()) return;
    std::string line = "sites spell " + what + " differently: ";
    std::size_t shown = 0;
    for (const auto& [from, to] : changes) {
      if (shown++ == shown_max) break;
      line.append(shown == 1 ? "'" : ", '").append(from).append("' is '").append(to).append("'");
    }
    remarks_.push_back(changes.size() > shown_max ? line + ", …" : line);
  }

  /// "m" and "f" at one site, "male" and "female" at the others.
  void note_isolated(const std::string& what, const std::string& column,
                     const spellings_by_site& words) {
    std::map<std::string, std::size_t> sites_with;
    for (const auto& own : words) {
      for (const auto* word : own) ++sites_with[*word];
    }
    for (std::size_t s = 0; s < words.size(); ++s) {
      const auto& own = words[s];
      const auto shared = [&](const std::string* word) { return sites_with[*word] > 1; };
      if (own.size() < 2 || own.size() == sites_with.size() || std::ranges::any_of(own, shared)) {
        continue;
      }
      remarks_.push_back(sites_[s].name + " shares no " + what + " with the other sites: it has '" +
                         *own[0] + "', '" + *own[1] + (own.size() > 2 ? "', …" : "'"));
      causes_[remarks_.back()] = {run_cause::tables_differ, column};
    }
  }

  std::vector<site_draft> sites_;
  std::vector<std::string> remarks_;
  attributions causes_;
};

}  // namespace

std::vector<std::string> unify_schemas(std::span<member_schema> sites, attributions* causes) {
  const auto has_summary = [](const member_schema& site) {
    return site.schema.summary.has_value();
  };
  if (sites.empty() || !std::ranges::all_of(sites, has_summary)) return {};
  schema_unifier unifier(sites);
  auto remarks = unifier.write_to(sites);
  if (causes != nullptr) *causes = unifier.causes();
  return remarks;
}

}  // namespace starling::optimizers
