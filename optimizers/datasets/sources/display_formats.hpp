#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>

#include "messages/types/reader_version.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/datasets/sources/typed_column.hpp"

namespace starling::optimizers {

/// What a stored number x stands for: x / per_day + origin.
struct time_scale {
  typed_column::kind what = typed_column::kind::number;
  double per_day = 1;
  double origin = 0;
};

/// Stata, SPSS and SAS mark dates only by how they display them. `file_format` is ReadStat's name.
inline time_scale scale_of_display(const std::string& file_format, const std::string& display,
                                   reader_version reader = {}) {
  using kind = typed_column::kind;
  constexpr double year_1960 = -3653, october_1582 = -141'428, seconds = 86'400;
  auto name = in_small_letters(display);
  std::erase(name, '-');
  const auto is = [&](std::initializer_list<const char*> prefixes) {
    return std::ranges::any_of(prefixes, [&](const char* one) { return name.starts_with(one); });
  };
  if (file_format == "dta") {
    if (is({"%tc"})) return {kind::date, 1000 * seconds, year_1960};
    return is({"%td", "%d"}) ? time_scale{kind::date, 1, year_1960} : time_scale{};
  }
  const bool is_known_to_v1 =
      is({"date", "adate", "edate", "jdate", "sdate", "ymdhms", "e8601dt", "is8601dt", "b8601dt",
          "yymmdd", "mmddyy", "ddmmyy", "e8601da", "is8601da", "b8601da", "weekdate", "worddate"});
  if (reader == reader_version::v1 && !is_known_to_v1) return {};
  if (file_format == "sav" || file_format == "por") {
    if (is({"date", "adate", "edate", "jdate", "sdate", "ymdhms", "moyr", "qyr", "wkyr"}))
      return {kind::date, seconds, october_1582};
    return is({"dtime"}) ? time_scale{kind::duration, seconds} : time_scale{};
  }
  if (is({"datetime", "dateampm", "mdyampm",  "nldatm",   "eurdfdt", "dtdate",
          "dtmonyy",  "dtwkdatx", "dtyear",   "dtyyqc",   "e8601dt", "e8601dn",
          "e8601dx",  "e8601dz",  "e8601lx",  "b8601dt",  "b8601dn", "b8601dx",
          "b8601dz",  "b8601lx",  "is8601dt", "is8601dn", "is8601dz"}))
    return {kind::date, seconds, year_1960};
  if (is({"date",    "yymm",    "mmddyy",   "ddmmyy",   "mmyy",     "monyy",   "yymon",   "yyq",
          "julian",  "nldate",  "e8601da",  "b8601da",  "is8601da", "weekdat", "worddat", "eurdfdd",
          "eurdfde", "eurdfmy", "eurdfwdx", "eurdfwkx", "minguo",   "nengo"}))
    return {kind::date, 1, year_1960};
  return {};
}

}  // namespace starling::optimizers
