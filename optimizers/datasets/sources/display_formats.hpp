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
  const char* remark = "";  ///< On a time or a date that stays a number.
};

/// Times, and dates of which only a part is shown. `name` has no width, and is matched as a whole,
/// because a user's own format may be called YEARGROUP. Up to reader 2 they are numbers.
inline time_scale scale_of_time_or_part(bool is_spss, const std::string& name,
                                        reader_version reader) {
  using kind = typed_column::kind;
  constexpr double year_1960 = -3653, seconds = 86'400;
  const auto is = [&](std::initializer_list<const char*> names) {
    return std::ranges::count(names, name) > 0;
  };
  const bool converts = or_latest(reader) > reader_version::v2;
  if (is_spss ? is({"time", "mtime"})
              : is({"time", "timeampm", "tod", "hhmm", "hour", "mmss", "nltime", "nltimap",
                    "e8601tm", "b8601tm", "is8601tm"})) {
    if (converts) return {kind::duration, seconds};
    return {.remark = "its times are in seconds, while other durations are in days"};
  }
  if (is_spss ||
      !is({"year",    "qtr",   "qtrr",    "month",   "monname",  "day",     "julday",  "weekday",
           "downame", "weeku", "weekv",   "weekw",   "yyweeku",  "yyweekv", "yyweekw", "pdjulg",
           "pdjuli",  "hdate", "hebdate", "eurdfdn", "eurdfdwn", "eurdfmn"}))
    return {};
  if (converts) return {kind::date, 1, year_1960};
  return {.remark = "its numbers are days since 1960, of which SAS shows only a part of the date"};
}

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
  const auto bare = name.substr(0, name.find_last_not_of("0123456789.") + 1);
  if (file_format == "sav" || file_format == "por") {
    if (is({"date", "adate", "edate", "jdate", "sdate", "ymdhms", "moyr", "qyr", "wkyr"}))
      return {kind::date, seconds, october_1582};
    return is({"dtime"}) ? time_scale{kind::duration, seconds}
                         : scale_of_time_or_part(true, bare, reader);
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
  return scale_of_time_or_part(false, bare, reader);
}

}  // namespace starling::optimizers
