#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include "messages/types/random.hpp"
#include "optimizers/datasets/typed/typed_examples.hpp"

namespace typed_tables {

using namespace starling::optimizers;
using options = starling::dataset::csv;

inline std::string rows_of(const std::string& header, int count,
                           const std::function<std::string(int)>& row, int first = 0) {
  std::string text = header + '\n';
  for (int i = first; i < first + count; ++i) text += row(i) + '\n';
  return text;
}

/// A number that depends only on its arguments.
inline std::string noise(int row, int column = 0) {
  return std::to_string(
      starling::messages::random_source(starling::messages::substream(1, "noise", row, column))
          .normal());
}

/// One text is a whole table, and several are sites.
inline starling::messages::result<data_split, std::string> try_reading(
    const std::vector<std::string>& texts, const options& how = {}) {
  std::vector<typed_site> sites;
  std::vector<site_profile> profiles;
  for (const auto& text : texts) {
    auto site =
        read_typed_site(texts.size() == 1 ? "" : "site " + std::to_string(sites.size()), how, text);
    if (!site) return starling::messages::failure{to_string(site.error())};
    profiles.push_back({site->told.site, decode_profile(encode_profile(site->told.table)).value()});
    sites.push_back(*std::move(site));
  }
  auto decided = decide_schema(profiles, how, 7);
  if (!decided) return starling::messages::failure{decided.error()};
  auto data = make_typed_examples(std::move(sites), *std::move(decided));
  if (!data) return starling::messages::failure{to_string(data.error())};
  return *std::move(data);
}

inline data_split reading(const std::vector<std::string>& texts, const options& how = {}) {
  auto data = try_reading(texts, how);
  REQUIRE_MESSAGE(data, data.error());
  return *std::move(data);
}

inline schema_column column_of(const data_split& data, const std::string& name) {
  const auto found = std::ranges::find(data.schema->columns, name, &schema_column::name);
  REQUIRE(found != data.schema->columns.end());
  return *found;
}

inline bool remarks_on(const data_split& data, const std::string& part) {
  return std::ranges::any_of(data.remarks,
                             [&](const auto& one) { return one.find(part) != std::string::npos; });
}

}  // namespace typed_tables
