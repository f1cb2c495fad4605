#include "optimizers/search/problems/tsplib.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <optional>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/search/problems/tsplib_matrix.hpp"
#include "optimizers/search/problems/tsplib_text.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;
using trouble = std::optional<data_error>;

struct measure {
  std::string_view name;
  distance_rule rule;
  bool solid = false;             ///< Cities have a third coordinate.
  double limit = coordinate_max;  ///< No coordinate is further from 0.
};

constexpr std::array measures{
    measure{"EUC_2D", distance_rule::euclidean},
    measure{"EUC_3D", distance_rule::euclidean, true},
    measure{"MAN_2D", distance_rule::manhattan},
    measure{"MAN_3D", distance_rule::manhattan, true},
    measure{"MAX_2D", distance_rule::maximum},
    measure{"MAX_3D", distance_rule::maximum, true},
    measure{"CEIL_2D", distance_rule::ceiling},
    measure{"GEO", distance_rule::geographic, false, angle_max},
    measure{"ATT", distance_rule::pseudo_euclidean},
    measure{"XRAY1", distance_rule::crystal, true, turn_max},
    measure{"XRAY2", distance_rule::fast_crystal, true, turn_max},
    measure{"EXPLICIT", distance_rule::listed},
};

std::string measure_names() {
  std::string out;
  for (const auto& one : measures) {
    if (!out.empty()) out += &one == &measures.back() ? " or " : ", ";
    out += one.name;
  }
  return out;
}

std::string up_to(std::int64_t low, std::int64_t high) {
  return " from " + std::to_string(low) + " to " + std::to_string(high);
}

std::string said(std::string_view value) {
  constexpr std::size_t length_max = 40;
  if (value.size() > length_max) return std::string(value.substr(0, length_max)) + "…";
  return value.empty() ? "nothing" : std::string(value);
}

/// What both kinds of file share: an entry is known, stands once, and its value is one of a few.
class entry_reader {
 public:
  entry_reader(std::string_view text, std::string file) : text_(text, std::move(file)) {}

 protected:
  /// Reads entries up to EOF or the end of the text and hands each to `take`.
  template <class Take>
  trouble read_entries(const std::string& known, Take take) {
    while (!text_.at_end()) {
      const auto entry = text_.next_entry();
      if (!entry) return text_.unexpected(known);
      if (entry->key == "EOF") return std::nullopt;
      if (entry->key == "COMMENT") continue;
      if (std::ranges::find(seen_, entry->key) != seen_.end()) {
        return text_.error(std::string(entry->key) + " once", "it again");
      }
      if (entry->key.ends_with("_SECTION") && !entry->value.value_or("").empty()) {
        return text_.error("a new line after " + said(entry->key), said(*entry->value));
      }
      if (seen_.size() == entries_max) return text_.unexpected("EOF");
      seen_.push_back(entry->key);
      if (auto wrong = take(*entry)) return wrong;
    }
    return std::nullopt;
  }

  trouble take_cities(std::string_view value, std::size_t low, std::size_t high) {
    const auto number = integer_of(value);
    if (!number || *number < static_cast<std::int64_t>(low) ||
        *number > static_cast<std::int64_t>(high)) {
      return text_.error("a number of cities" +
                             up_to(static_cast<std::int64_t>(low), static_cast<std::int64_t>(high)),
                         said(value));
    }
    cities_ = static_cast<std::size_t>(*number);
    return std::nullopt;
  }

  /// The value has to begin with the word that is read; people write remarks behind it.
  trouble expect(std::string_view value, std::string_view only) const {
    if (capitals(value.substr(0, value.find(' '))) == only) return std::nullopt;
    return text_.error(std::string(only), said(value));
  }

  [[nodiscard]] bool has(std::string_view key) const {
    return std::ranges::find(seen_, key) != seen_.end();
  }

  tsplib_text text_;
  std::size_t cities_ = 0;  ///< 0: not yet said.

 private:
  static constexpr std::size_t entries_max = 32;
  std::vector<std::string> seen_;
};

class problem_reader : entry_reader {
 public:
  using entry_reader::entry_reader;

  result<tsplib_problem, data_error> read() {
    if (auto wrong = read_entries(known, [this](const auto& e) { return take(e); })) {
      return failure{std::move(*wrong)};
    }
    if (auto wrong = finish()) return failure{std::move(*wrong)};
    return std::move(out_);
  }

 private:
  static constexpr auto known =
      "NAME, TYPE, COMMENT, DIMENSION, EDGE_WEIGHT_TYPE, EDGE_WEIGHT_FORMAT, NODE_COORD_TYPE, "
      "DISPLAY_DATA_TYPE, NODE_COORD_SECTION, EDGE_WEIGHT_SECTION, DISPLAY_DATA_SECTION, "
      "FIXED_EDGES_SECTION or EOF";

  trouble take(const tsplib_text::entry& e) {
    if (e.key == "NODE_COORD_SECTION") return read_places(e.key, out_.places);
    if (e.key == "DISPLAY_DATA_SECTION") return read_places(e.key, drawn_);
    if (e.key == "EDGE_WEIGHT_SECTION") return read_matrix();
    if (e.key == "FIXED_EDGES_SECTION") return read_fixed();
    if (!e.value) return text_.unexpected(known);
    if (e.key == "NAME") {
      out_.name = *e.value;
      return std::nullopt;
    }
    if (e.key == "TYPE") return expect(*e.value, "TSP");
    if (e.key == "DIMENSION") return take_cities(*e.value, cities_min, cities_max);
    if (e.key == "EDGE_WEIGHT_TYPE") return take_rule(*e.value);
    if (e.key == "EDGE_WEIGHT_FORMAT") return take_format(*e.value);
    // EDGE_WEIGHT_TYPE has said how many coordinates there are, and the sections are there or not.
    if (e.key == "NODE_COORD_TYPE" || e.key == "DISPLAY_DATA_TYPE") return std::nullopt;
    return text_.unexpected(known);
  }

  trouble take_rule(std::string_view value) {
    const std::string name = capitals(value);
    const auto* row = std::ranges::find(measures, name, &measure::name);
    if (name == "SPECIAL") {
      return text_.error(measure_names(), "SPECIAL, whose distances only the file's author knows");
    }
    if (row == measures.end()) return text_.error(measure_names(), said(value));
    measure_ = *row;
    return std::nullopt;
  }

  trouble take_format(std::string_view value) {
    format_ = capitals(value);
    if (format_ == "FUNCTION" || is_matrix_format(format_)) return std::nullopt;
    return text_.error(matrix_format_names(), said(value));
  }

  /// What has to be known before a section can be read.
  [[nodiscard]] trouble ready(std::string_view section) const {
    if (cities_ == 0) return text_.error("DIMENSION first", std::string(section));
    if (!has("EDGE_WEIGHT_TYPE")) {
      return text_.error("EDGE_WEIGHT_TYPE first", std::string(section));
    }
    return std::nullopt;
  }

  trouble read_places(std::string_view section, std::vector<place>& out) {
    if (auto wrong = ready(section)) return wrong;
    if (!text_.may_hold(3 * cities_)) {
      return text_.error(std::to_string(cities_) + " cities with their coordinates",
                         "a file too short for them");
    }
    const bool measured = section == "NODE_COORD_SECTION";
    const double limit = measured ? measure_.limit : coordinate_max;
    const bool solid = measured && measure_.solid;
    std::vector<bool> placed(cities_);
    out.resize(cities_);
    std::int64_t first = 1;
    for (std::size_t k = 0; k < cities_; ++k) {
      const auto number = text_.next_integer();
      if (k == 0 && number == 0) first = 0;  // As programs count.
      const std::int64_t last = first + static_cast<std::int64_t>(cities_) - 1;
      if (!number || *number < first || *number > last ||
          placed[static_cast<std::size_t>(*number - first)]) {
        return text_.unexpected("a city" + up_to(first, last) + " that has no place yet");
      }
      const auto city = static_cast<std::size_t>(*number - first);
      placed[city] = true;
      for (double place::*axis : {&place::x, &place::y, &place::z}) {
        if (axis == &place::z && !solid) continue;
        const auto value = text_.next_real();
        if (!value || std::abs(*value) > limit) {
          const auto most = static_cast<std::int64_t>(limit);
          return text_.unexpected("a coordinate" + up_to(-most, most));
        }
        out[city].*axis = *value;
      }
    }
    return std::nullopt;
  }

  trouble read_matrix() {
    if (auto wrong = ready("EDGE_WEIGHT_SECTION")) return wrong;
    if (measure_.rule != distance_rule::listed) {
      return text_.error("no distances with an EDGE_WEIGHT_TYPE other than EXPLICIT",
                         "EDGE_WEIGHT_SECTION");
    }
    if (!is_matrix_format(format_)) {
      return text_.error("EDGE_WEIGHT_FORMAT " + matrix_format_names() + " first",
                         "EDGE_WEIGHT_SECTION");
    }
    auto distances = read_distances(text_, cities_, format_);
    if (!distances) return distances.error();
    out_.listed = std::move(distances->all);
    out_.parts = distances->parts;
    return std::nullopt;
  }

  /// Pairs of cities up to -1.
  trouble read_fixed() {
    if (cities_ == 0 || cities_ > fixed_cities_max) {
      return text_.error("fixed edges among 3 to " + std::to_string(fixed_cities_max) + " cities",
                         cities_ == 0 ? "no DIMENSION before them" : std::to_string(cities_));
    }
    std::vector<int> neighbours(cities_);
    for (;;) {
      std::array<std::uint32_t, 2> ends{};
      for (auto& end : ends) {
        const auto number = text_.next_integer();
        if (number == -1 && &end == &ends[0]) return std::nullopt;
        const bool there = number && *number >= 1 && *number <= static_cast<std::int64_t>(cities_);
        if (!there || ++neighbours[static_cast<std::size_t>(*number - 1)] > 2) {
          return text_.unexpected("a city with less than two fixed edges, or -1 at their end");
        }
        end = static_cast<std::uint32_t>(*number - 1);
      }
      const std::pair<std::uint32_t, std::uint32_t> edge = std::minmax(ends[0], ends[1]);
      if (ends[0] == ends[1] || std::ranges::count(out_.fixed, edge) > 0) {
        return text_.unexpected("another city: an edge joins two, and is fixed once");
      }
      out_.fixed.emplace_back(edge);
    }
  }

  trouble finish() {
    for (const auto* key : {"TYPE", "DIMENSION", "EDGE_WEIGHT_TYPE"}) {
      if (!has(key)) return text_.error(key, "the end of the file without it");
    }
    out_.rule = measure_.rule;
    const bool listed = out_.rule == distance_rule::listed;
    const auto* section = listed ? "EDGE_WEIGHT_SECTION" : "NODE_COORD_SECTION";
    if (!has(section)) return text_.error(section, "the end of the file without it");
    out_.cities = cities_;
    if (listed && !drawn_.empty()) out_.places = std::move(drawn_);
    return std::nullopt;
  }

  tsplib_problem out_;
  measure measure_ = measures.front();
  std::string format_;
  std::vector<place> drawn_;
};

class tour_reader : entry_reader {
 public:
  tour_reader(std::string_view text, std::string file, std::size_t cities)
      : entry_reader(text, std::move(file)), wanted_(cities) {}

  result<std::vector<std::uint32_t>, data_error> read() {
    if (auto wrong = read_entries(known, [this](const auto& e) { return take(e); })) {
      return failure{std::move(*wrong)};
    }
    if (tour_.empty()) {
      return failure{text_.error("TOUR_SECTION", "the end of the file without it")};
    }
    return std::move(tour_);
  }

 private:
  static constexpr auto known = "NAME, TYPE, COMMENT, DIMENSION, TOUR_SECTION or EOF";

  trouble take(const tsplib_text::entry& e) {
    if (e.key == "TOUR_SECTION") return read_cities();
    if (e.key == "-1" && !tour_.empty()) return std::nullopt;  // The end of a list of tours.
    if (!e.value) return text_.unexpected(known);
    if (e.key == "NAME") return std::nullopt;
    if (e.key == "TYPE") return expect(*e.value, "TOUR");
    if (e.key == "DIMENSION") return take_cities(*e.value, wanted_, wanted_);
    return text_.unexpected(known);
  }

  trouble read_cities() {
    if (!text_.may_hold(wanted_ + 1)) {
      return text_.error(std::to_string(wanted_) + " cities and -1", "a file too short for them");
    }
    std::vector<bool> visited(wanted_);
    for (std::size_t k = 0; k < wanted_; ++k) {
      const auto city = text_.next_integer();
      if (!city || *city < 1 || *city > static_cast<std::int64_t>(wanted_) ||
          visited[static_cast<std::size_t>(*city - 1)]) {
        return text_.unexpected("a city" + up_to(1, static_cast<std::int64_t>(wanted_)) +
                                " that the tour has not visited");
      }
      visited[static_cast<std::size_t>(*city - 1)] = true;
      tour_.push_back(static_cast<std::uint32_t>(*city - 1));
    }
    if (text_.next_integer() != -1) return text_.unexpected("-1 at the end of the tour");
    return std::nullopt;
  }

  std::size_t wanted_;
  std::vector<std::uint32_t> tour_;
};

result<std::string, data_error> content(const std::filesystem::path& path) {
  auto file = input_file::open(path);
  if (!file) return failure{file.error()};
  auto bytes = file->rest(tsplib_bytes_max);
  if (!bytes) return bytes;
  auto text = decode_text(*std::move(bytes), "");
  if (text) return std::move(text->text);
  const auto& wrong = text.error();
  return failure{
      data_error{path.string(), wrong.line, wrong.expected, wrong.found, data_error::place::line}};
}

}  // namespace

result<tsplib_problem, data_error> parse_tsplib(std::string_view text, std::string file) {
  return problem_reader(text, std::move(file)).read();
}

result<std::vector<std::uint32_t>, data_error> parse_tour(std::string_view text, std::string file,
                                                          std::size_t cities) {
  return tour_reader(text, std::move(file), cities).read();
}

result<tsplib_problem, data_error> read_tsplib(const std::filesystem::path& path) {
  auto text = content(path);
  if (!text) return failure{text.error()};
  return parse_tsplib(*text, path.string());
}

result<std::vector<std::uint32_t>, data_error> read_tour(const std::filesystem::path& path,
                                                         std::size_t cities) {
  auto text = content(path);
  if (!text) return failure{text.error()};
  return parse_tour(*text, path.string(), cities);
}

}  // namespace starling::optimizers
