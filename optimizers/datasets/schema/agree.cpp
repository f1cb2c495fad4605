#include "optimizers/datasets/schema/agree.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <map>
#include <numeric>
#include <set>

#include "optimizers/core/data/scaling.hpp"
#include "optimizers/datasets/schema/unify.hpp"
#include "optimizers/datasets/schema/unit_check.hpp"

namespace starling::optimizers {
namespace {

using starling::dataset::scaling;

constexpr float none = std::numeric_limits<float>::quiet_NaN();

/// What members have of one column.
struct column_facts {
  std::set<std::size_t> members;     ///< Who has it …
  std::set<std::size_t> with_words;  ///< … and for whom it holds words.
  std::set<std::string> words;
  bool marked = false;                    ///< Somebody misses some.
  std::vector<double> means, deviations;  ///< Of those for whom it holds numbers.
  std::vector<double> stand_ins;          ///< For missing numbers.
};

double median(std::vector<double> values) {
  if (values.empty()) return none;
  std::ranges::sort(values);
  const std::size_t middle = values.size() / 2;
  return values.size() % 2 == 1 ? values[middle]
                                : std::midpoint(values[middle - 1], values[middle]);
}

/// The deviation of all rows together, as most members see it: their own, and how far their mean is
/// from the common one. A range has its low end in place of a mean.
double joint_width(const column_facts& c, double centre, scaling how) {
  std::vector<double> widths;
  for (std::size_t i = 0; i < c.means.size(); ++i) {
    const double off = how == scaling::range ? 0 : c.means[i] - centre;
    widths.push_back(std::hypot(c.deviations[i], off));
  }
  return median(std::move(widths));
}

class agreement {
 public:
  agreement(std::span<const member_schema> members, scaling how) : members_(members), how_(how) {
    for (std::size_t m = 0; m < members.size(); ++m) {
      for (std::size_t i = 0; i < members[m].schema.inputs.size(); ++i) note(m, i);
    }
  }

  /// One line for each member; empty where they fit together.
  [[nodiscard]] std::string differences() const {
    std::string out;
    const auto& first = members_.front().schema;
    const bool labels = std::ranges::any_of(members_, [&](const auto& m) {
      return m.schema.label != first.label || m.schema.classes.empty() != first.classes.empty();
    });
    if (labels) {
      out = "the members learn different things:";
      for (const auto& m : members_) {
        out += "\n  " + m.name + ": " + (m.schema.classes.empty() ? "numbers" : "classes") +
               " in '" + m.schema.label + "'";
      }
      return out;
    }
    for (const auto& name : order_) {
      const auto& c = columns_.at(name);
      if (c.with_words.empty() || c.with_words.size() == c.members.size()) continue;
      out += (out.empty() ? "" : "\n") + ("'" + name + "' holds different things:");
      for (const std::size_t m : c.members) {
        out += "\n  " + members_[m].name + ": " + (c.with_words.contains(m) ? "words" : "numbers");
      }
    }
    return out;
  }

  [[nodiscard]] joint_schema result() const {
    joint_schema out;
    auto& schema = out.schema;
    schema.label = members_.front().schema.label;
    std::set<std::string> classes;
    for (const auto& m : members_) {
      classes.insert(m.schema.classes.begin(), m.schema.classes.end());
    }
    schema.classes = in_order(classes);
    out.class_counts = summed_counts(schema.classes);
    std::string left_out;
    for (const auto& name : order_) {
      const auto& c = columns_.at(name);
      if (2 * c.members.size() <= members_.size()) {
        left_out += (left_out.empty() ? "'" : ", '") + name + "'";
      } else {
        add(name, c, out);
      }
    }
    if (!left_out.empty()) {
      out.remarks.push_back(
          "left out, since half of the members or more have nothing to learn in "
          "them: " +
          left_out);
    }
    if (schema.classes.empty()) schema.target = joint_target();
    if (how_ == scaling::none) schema.scaling.offset.clear();
    if (how_ == scaling::none) schema.scaling.factor.clear();
    const auto& missing = schema.scaling.missing;
    if (std::ranges::all_of(missing, [](float x) { return std::isnan(x); })) {
      schema.scaling.missing.clear();
    }
    return out;
  }

 private:
  void note(std::size_t member, std::size_t i) {
    const auto& schema = members_[member].schema;
    const auto input = parse_input_name(schema.inputs[i]);
    const auto& name = input.column;
    const auto [at, is_new] = columns_.try_emplace(name);
    if (is_new) order_.push_back(name);
    auto& c = at->second;
    c.members.insert(member);
    if (input.what == input_name::kind::missing) {
      c.marked = true;
    } else if (input.what == input_name::kind::word) {
      c.with_words.insert(member);
      c.words.insert(input.word);
    } else {
      const auto& s = schema.scaling;
      c.means.push_back(i < s.offset.size() ? s.offset[i] : 0);
      c.deviations.push_back(i < s.factor.size() ? 1 / double{s.factor[i]} : 1);
      if (i < s.missing.size() && !std::isnan(s.missing[i])) c.stand_ins.push_back(s.missing[i]);
    }
  }

  void add(const std::string& name, const column_facts& c, joint_schema& out) const {
    auto& schema = out.schema;
    const auto input = [&schema](std::string what, double offset, float factor, double missing) {
      schema.inputs.push_back(std::move(what));
      schema.scaling.offset.push_back(static_cast<float>(offset));
      schema.scaling.factor.push_back(factor);
      schema.scaling.missing.push_back(static_cast<float>(missing));
    };
    if (c.with_words.empty()) {
      const double centre = median(c.means);
      const double width = joint_width(c, centre, how_);
      input(name, centre, factor_for(width), median(c.stand_ins));
    }
    for (const auto& word : c.words) input(name + "=" + word, 0, 1, none);
    if (c.marked) input(to_string(input_name{name, input_name::kind::missing}), 0, 1, none);
  }

  [[nodiscard]] std::vector<std::uint64_t> summed_counts(
      const std::vector<std::string>& classes) const {
    std::map<std::string, std::uint64_t> sums;
    for (const auto& m : members_) {
      const auto& own = m.schema;
      if (!own.summary || own.summary->class_counts.size() != own.classes.size()) return {};
      for (std::size_t c = 0; c < own.classes.size(); ++c) {
        sums[own.classes[c]] += own.summary->class_counts[c];
      }
    }
    std::vector<std::uint64_t> counts;
    counts.reserve(classes.size());
    for (const auto& name : classes) counts.push_back(sums[name]);
    return counts;
  }

  [[nodiscard]] target_scaling joint_target() const {
    column_facts c;
    for (const auto& m : members_) {
      c.means.push_back(m.schema.target.offset);
      c.deviations.push_back(1 / double{m.schema.target.factor});
    }
    if (how_ == scaling::none) return {};
    const double centre = median(c.means);
    return {static_cast<float>(centre), factor_for(joint_width(c, centre, how_))};
  }

  /// By value where all are numbers, else as text: as one table has them.
  static std::vector<std::string> in_order(const std::set<std::string>& names) {
    std::vector<std::pair<double, std::string>> numbers;
    for (const auto& name : names) {
      double value = 0;
      const char* const end = name.data() + name.size();
      const auto [stop, wrong] = std::from_chars(name.data(), end, value);
      if (wrong != std::errc() || stop != end) return {names.begin(), names.end()};
      numbers.emplace_back(value, name);
    }
    std::ranges::sort(numbers);
    std::vector<std::string> out;
    for (auto& one : numbers) out.push_back(std::move(one.second));
    return out;
  }

  std::span<const member_schema> members_;
  scaling how_;
  std::map<std::string, column_facts> columns_;
  std::vector<std::string> order_;  ///< Of the columns, as members name them.
};

}  // namespace

messages::result<joint_schema, std::string> agree(std::span<const member_schema> members,
                                                  scaling how) {
  std::vector<member_schema> unified(members.begin(), members.end());
  attributions causes;
  auto remarks = unify_schemas(unified, &causes);
  const agreement all(unified, how);
  if (auto why = all.differences(); !why.empty()) return messages::failure{std::move(why)};
  auto out = all.result();
  out.causes.merge(causes);
  if (out.schema.classes.size() == 1) {
    return messages::failure{"all members together have only the class '" +
                             out.schema.classes.front() + "' in '" + out.schema.label +
                             "'; a class counts where a member has three training examples of it"};
  }
  for (auto& remark : compare_units(unified))
    remarks.push_back(attributed(out.causes, {run_cause::units_differ}, std::move(remark)));
  out.remarks.insert(out.remarks.begin(), remarks.begin(), remarks.end());
  return out;
}

}  // namespace starling::optimizers
