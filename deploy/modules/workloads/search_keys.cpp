#include "deploy/modules/workloads/search_keys.hpp"

#include <limits>

#include "deploy/config/keys/bounds.hpp"
#include "optimizers/variables.hpp"

namespace starling::deploy {

namespace {

using objective::variable_kind;

constexpr real_range any_number{-std::numeric_limits<double>::max(),
                                std::numeric_limits<double>::max()};

/// A variable as a file gives it.
struct stated_variable {
  std::string name;
  std::optional<variable_kind> kind;
  std::optional<double> low, high;
  std::optional<std::vector<objective::level>> values;
  std::optional<objective::level> value;

  [[nodiscard]] objective::variable meaning() const {
    const auto implied = values  ? variable_kind::categorical
                         : value ? variable_kind::fixed
                                 : variable_kind::real;
    return {name, kind.value_or(implied), low.value_or(0), high.value_or(0),
            value ? std::vector{*value} : values.value_or(std::vector<objective::level>())};
  }

  [[nodiscard]] std::string fault() const {
    const auto one = meaning();
    const bool is_fixed = one.kind == variable_kind::fixed;
    const bool has_bounds = !is_fixed && one.kind != variable_kind::categorical;
    if (low.has_value() != has_bounds || high.has_value() != has_bounds ||
        value.has_value() != is_fixed || values.has_value() != (!has_bounds && !is_fixed)) {
      return name +
             ": a real, logarithmic or integer variable has low and high, a categorical one "
             "has values, and a fixed one has a value";
    }
    const auto why = optimizers::fault_of(one);
    return why.empty() ? why : name + ": " + why;
  }

  static stated_variable of(const objective::variable& one) {
    stated_variable stated{one.name, one.kind, {}, {}, {}, {}};
    if (one.kind == variable_kind::fixed && one.values.size() == 1) {
      stated.value = one.values.front();
    } else if (one.kind == variable_kind::fixed || one.kind == variable_kind::categorical) {
      stated.values = one.values;
    } else {
      stated.low = one.low;
      stated.high = one.high;
    }
    return stated;
  }
};

/// A part that may be left out.
template <class T>
record_part<stated_variable> optional_part(std::string name, value<T> how,
                                           std::optional<T> stated_variable::*member,
                                           std::string sentence) {
  return {{std::move(name), how.type, how.accepted, std::move(sentence)},
          [=](const node& from, const std::filesystem::path& folder, stated_variable& into) {
            return how.read(from, folder, (into.*member).emplace());
          },
          [=](const stated_variable& x) { return x.*member ? how.write(*(x.*member)) : ""; },
          false};
}

value<objective::level> level_value() {
  constexpr std::size_t level_bytes_max = 1'024;
  const auto read = [](const node& from, const std::filesystem::path&, objective::level& into) {
    auto wrong = read_text(from, level_bytes_max, true, into.text);
    into.is_number = !from.is_quoted && optimizers::is_json_number(into.text);
    return wrong;
  };
  const auto write = [](const objective::level& level) {
    if (level.is_number) return level.text;
    return optimizers::is_json_number(level.text) ? '"' + level.text + '"'
                                                  : deploy::quoted(level.text);
  };
  return {"text", "a number, or a text of at most 1024 bytes", read, write};
}

value<objective::variable> variable_value() {
  const auto kinds = one_of<variable_kind>({{"real", variable_kind::real},
                                            {"logarithmic", variable_kind::logarithmic},
                                            {"integer", variable_kind::integer},
                                            {"categorical", variable_kind::categorical},
                                            {"fixed", variable_kind::fixed}});
  const auto stated = record<stated_variable>(
      {part("name", text(64, false), &stated_variable::name, "How the objective gets it."),
       optional_part("kind", kinds, &stated_variable::kind,
                     "Default: `categorical` with `values`, `fixed` with `value`, or else `real`."),
       optional_part("low", real<double>(any_number), &stated_variable::low, "The lower bound."),
       optional_part("high", real<double>(any_number), &stated_variable::high,
                     "The upper bound, which is included."),
       optional_part("values", list(level_value(), 1, 10'000), &stated_variable::values,
                     "The choices. A number stays one, unless it is in quotes."),
       optional_part("value", level_value(), &stated_variable::value, "The only value.")},
      &stated_variable::fault);
  const auto read = [read_stated = stated.read](const node& from,
                                                const std::filesystem::path& folder,
                                                objective::variable& into) {
    stated_variable given;
    auto wrong = read_stated(from, folder, given);
    into = given.meaning();
    return wrong;
  };
  const auto write = [write_stated = stated.write](const objective::variable& one) {
    return write_stated(stated_variable::of(one));
  };
  return {stated.type, stated.accepted, read, write, false, stated.parts};
}

}  // namespace

void add_search_keys(std::vector<key>& all) {
  all.push_back(held_key(
      {"objective.command", set_by::file, hold::on_resume, scope::training}, command_words(),
      "The program and its arguments, such as `[python3, simulate.py, \"{thickness}\"]`. It gets "
      "the point as JSON on stdin and in place of each `{NAME}`, and prints the value. File names "
      "are looked up in the folder of the swarm file.",
      &swarm_options::objective, [](auto& f) -> decltype(&f.command) { return &f.command; }));
  all.back().required = true;
  all.push_back(make_key({"objective.variables", set_by::request, hold::all_hosts, scope::training},
                         list(variable_value(), 0, 10'000),
                         "The inputs of the objective. Empty: the coordinates of its own box.",
                         [](auto& o) { return &o.search.variables; }));
  all.push_back(make_key(
      {"objective.constraints", set_by::request, hold::all_hosts, scope::training},
      list(text(64, false), 0, 1'000),
      "The names of the objective's further outputs. A point is feasible if none is above 0.",
      [](auto& o) { return &o.search.constraints; }));
  all.push_back(make_key({"objective.evaluations", set_by::request, hold::free, scope::training},
                         whole<std::uint64_t>(0, count_max),
                         "The exact number of calls, with failures, checks and those before a "
                         "resume. 0 leaves the end to `rounds.max`.",
                         [](auto& o) { return &o.search.evaluations; }));
  all.push_back(make_key({"objective.time_limit", set_by::request, hold::free, scope::training},
                         duration(std::chrono::microseconds(0)),
                         "A call that takes longer has failed. 0 sets no limit, unless a shared "
                         "search has a `rounds.deadline`.",
                         [](auto& o) { return &o.search.time_limit; }));
  all.push_back(make_key({"objective.target", set_by::request, hold::free, scope::training},
                         or_word(real<double>(any_number), "none", "none, or any number"),
                         "The search ends after a round that reaches this value.",
                         [](auto& o) { return &o.search.target; }));
  all.push_back(make_key(
      {"objective.shared", set_by::request, hold::all_hosts, scope::training},
      or_word(flag(), "auto", "auto, true, false"),
      "Search with one population, whose points all workers evaluate, instead of one on each "
      "node. `auto` is true with a program, variables, constraints, a budget or a time limit.",
      [](auto& o) { return &o.search.shared; }));
}

}  // namespace starling::deploy
