#include "optimizers/datasets/schema/schema_bytes.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <string_view>

// Unless GCC inlines the `new` of msgpack's zones, it does not see that their `delete` matches.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wmismatched-new-delete"
#include <msgpack.hpp>
#pragma GCC diagnostic pop

#include "optimizers/core/data/dataset.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using answer = std::string;  ///< What is wrong; empty: nothing.

answer look_at_names(std::string_view key, const std::vector<std::string>& names,
                     std::size_t most) {
  if (names.size() > most) return std::string(key) + ": more than " + std::to_string(most);
  for (const auto& name : names) {
    const bool clean = std::ranges::none_of(name, [](char c) {
      const auto code = static_cast<unsigned char>(c);
      return (code < 0x20 && c != '\t' && c != '\n') || code == 0x7f;
    });
    if (name.size() > name_bytes_max || !clean) return std::string(key) + ": no name";
  }
  return {};
}

answer look_at_numbers(std::string_view key, const std::vector<float>& numbers, std::size_t inputs,
                       bool (*fine)(float)) {
  if (!numbers.empty() && numbers.size() != inputs) {
    return std::string(key) + ": " + std::to_string(numbers.size()) + " numbers for " +
           std::to_string(inputs) + " inputs";
  }
  return std::ranges::all_of(numbers, fine) ? "" : std::string(key) + ": a number that cannot be";
}

bool is_finite(float x) {
  return std::isfinite(x);
}
bool is_factor(float x) {
  return std::isfinite(x) && x > 0;
}
bool is_finite_or_none(float x) {
  return std::isfinite(x) || std::isnan(x);
}

bool is_deviation(float x) {
  return std::isfinite(x) && x >= 0;
}

answer look_at_summary(const site_summary& s, const table_schema& of) {
  const std::size_t n = of.inputs.size() + 1;
  for (const auto& wrong : {look_at_numbers("mean", s.means, n, is_finite),
                            look_at_numbers("deviation", s.deviations, n, is_deviation),
                            look_at_names("constants", s.constants, inputs_told_max)}) {
    if (!wrong.empty()) return wrong;
  }
  if (s.means.size() != s.deviations.size()) return "deviation: not one for each mean";
  if (!s.class_counts.empty() && s.class_counts.size() != of.classes.size()) {
    return "class_counts: not one for each class";
  }
  const auto too_many = [](std::uint64_t rows) { return rows > elements_max; };
  const bool beyond = too_many(s.rows) || std::ranges::any_of(s.class_counts, too_many);
  return beyond ? "rows: more than a table can have" : "";
}

answer look_at(const table_schema& s) {
  if (auto wrong = s.summary ? look_at_summary(*s.summary, s) : ""; !wrong.empty()) return wrong;
  const std::size_t n = s.inputs.size();
  for (const auto& wrong :
       {look_at_names("inputs", s.inputs, inputs_told_max),
        look_at_names("classes", s.classes, classes_max), look_at_names("label", {s.label}, 1),
        look_at_numbers("offset", s.scaling.offset, n, is_finite),
        look_at_numbers("factor", s.scaling.factor, n, is_factor),
        look_at_numbers("missing", s.scaling.missing, n, is_finite_or_none)}) {
    if (!wrong.empty()) return wrong;
  }
  const bool target = is_finite(s.target.offset) && is_factor(s.target.factor);
  return target ? "" : "target: a number that cannot be";
}

}  // namespace

bool can_be_told(const std::string& name) {
  return look_at_names("name", {name}, 1).empty();
}

std::vector<std::uint8_t> to_msgpack(const table_schema& told) {
  msgpack::sbuffer bytes;
  msgpack::packer to(bytes);
  const bool has_reader = told.summary && told.summary->reader != reader_version::unspecified;
  to.pack_map((told.summary ? 13U : 7U) + (has_reader ? 1U : 0U));
  const auto add = [&to](const char* key, const auto& what) {
    to.pack(key);
    to.pack(what);
  };
  add("label", told.label);
  add("classes", told.classes);
  add("target", std::array{told.target.offset, told.target.factor});
  add("inputs", told.inputs);
  add("offset", told.scaling.offset);
  add("factor", told.scaling.factor);
  add("missing", told.scaling.missing);
  if (const auto& summary = told.summary) {
    add("rows", summary->rows);
    add("mean", summary->means);
    add("deviation", summary->deviations);
    add("class_counts", summary->class_counts);
    add("constants", summary->constants);
    add("label_guessed", summary->label_is_guessed);
    if (has_reader) add("reader", static_cast<std::uint8_t>(summary->reader));
  }
  return {bytes.data(), bytes.data() + bytes.size()};
}

messages::result<table_schema, std::string> schema_from_msgpack(
    std::span<const std::uint8_t> told) {
  constexpr std::size_t keys_max = 64;
  constexpr std::size_t depth_max = 8;
  table_schema out;
  try {
    // Lists, maps, text, bytes, extensions, depth: nothing is set aside that has not come.
    const msgpack::unpack_limit limit(inputs_told_max + 1, keys_max, told.size(), told.size(), 0,
                                      depth_max);
    const auto whole = msgpack::unpack(reinterpret_cast<const char*>(told.data()), told.size(),
                                       nullptr, nullptr, limit);
    const auto map = whole.get().as<std::map<std::string, msgpack::object>>();
    const auto read = [&map](const char* key, auto& into) { map.at(key).convert(into); };
    std::array<float, 2> target{};
    read("label", out.label);
    read("classes", out.classes);
    read("target", target);
    read("inputs", out.inputs);
    read("offset", out.scaling.offset);
    read("factor", out.scaling.factor);
    read("missing", out.scaling.missing);
    out.target = {target[0], target[1]};
    if (map.contains("rows")) {
      auto& summary = out.summary.emplace();
      read("rows", summary.rows);
      read("mean", summary.means);
      read("deviation", summary.deviations);
      read("class_counts", summary.class_counts);
      read("constants", summary.constants);
      read("label_guessed", summary.label_is_guessed);
      if (map.contains("reader"))
        summary.reader = reader_version{map.at("reader").as<std::uint8_t>()};
    }
  } catch (const std::exception& e) {  // of msgpack-c, or a key that is missing
    return failure{"no schema in msgpack: " + std::string(e.what())};
  }
  if (auto wrong = look_at(out); !wrong.empty()) return failure{std::move(wrong)};
  return out;
}

}  // namespace starling::optimizers
