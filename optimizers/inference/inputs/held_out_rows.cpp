#include "optimizers/inference/inputs/held_out_rows.hpp"

#include "optimizers/core/data/evaluation_sample.hpp"
#include "optimizers/core/data/split.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>
#include <variant>

namespace starling::optimizers {

namespace {

/// The fingerprint of an example, and a number that goes with it through sorting.
using fingerprinted_rows = std::vector<std::pair<std::uint64_t, std::size_t>>;

/// Part of the file format. The multiplier is 2^64 divided by the golden ratio.
std::uint64_t fingerprint_of_row(const dataset& examples, std::size_t row) {
  std::uint64_t hash = 1;
  const auto mix = [&hash](float x) {
    hash = (hash ^ std::bit_cast<std::uint32_t>(x == 0 ? 0.0F : x)) * 0x9E3779B97F4A7C15U;
    hash ^= hash >> 32U;
  };
  for (const float x : examples.input(row)) mix(x);
  mix(examples.targets[row]);
  mix(1);
  return hash;
}

std::uint64_t sum_of_fingerprints(const fingerprinted_rows& rows) {
  std::uint64_t sum = 0;
  for (const auto& row : rows) sum += row.first;
  return sum;
}

/// The number of each row is 1 where it was evaluated.
held_out_split split_of_rows(const std::string& site, fingerprinted_rows rows) {
  std::ranges::sort(rows);
  held_out_split split{site, sum_of_fingerprints(rows)};
  for (const auto& row : rows) split.evaluated.push_back(row.second == 1);
  return split;
}

std::optional<held_out_rows> match_rows(const std::vector<held_out_split>& splits,
                                        fingerprinted_rows rows) {
  const auto sum = sum_of_fingerprints(rows);
  const auto split = std::ranges::find_if(splits, [&](const held_out_split& one) {
    return one.fingerprint == sum && one.evaluated.size() == rows.size();
  });
  if (split == splits.end()) return std::nullopt;
  std::ranges::sort(rows);
  held_out_rows found{split->site, {}};
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (split->evaluated[i]) found.rows.push_back(rows[i].second);
  }
  std::ranges::sort(found.rows);
  return found;
}

std::optional<held_out_split> split_from_json(const nlohmann::json& entry) {
  for (const char* key : {"site", "fingerprint", "evaluated"}) {
    if (!entry.contains(key) || !entry[key].is_string()) return std::nullopt;
  }
  held_out_split split{entry["site"].get<std::string>()};
  const std::string_view digits = entry["fingerprint"].get_ref<const std::string&>();
  const auto [end, error] = std::from_chars(digits.begin(), digits.end(), split.fingerprint);
  if (error != std::errc() || end != digits.end()) return std::nullopt;
  for (const char bit : entry["evaluated"].get_ref<const std::string&>()) {
    if (bit != '0' && bit != '1') return std::nullopt;
    split.evaluated.push_back(bit == '1');
  }
  return split;
}

}  // namespace

std::vector<held_out_split> held_out_splits(const data_split& data,
                                            const starling::dataset::options& options,
                                            std::size_t samples_max, bool takes_first_rows) {
  if (!data.train || !data.test || std::holds_alternative<starling::dataset::digits>(options) ||
      std::holds_alternative<starling::dataset::text>(options)) {
    return {};
  }
  auto sites = data.members;
  if (sites.empty()) sites.push_back({"", data.train->size(), data.test->size()});
  std::vector<held_out_split> splits;
  std::size_t train_row = 0;
  std::size_t test_row = 0;
  std::size_t validation_row = 0;
  const auto sample = sampled_test_rows(data, samples_max);
  const auto validations = validation_sizes(data);
  auto next_validation = validations.begin();
  for (const auto& site : sites) {
    if (site.train + site.test == 0) continue;  // it is in another process
    fingerprinted_rows rows;
    for (std::size_t i = 0; i < site.test; ++i, ++test_row) {
      const bool evaluated = takes_first_rows ? test_row < sample.size()
                                              : std::ranges::binary_search(sample, test_row);
      rows.emplace_back(fingerprint_of_row(*data.test, test_row), evaluated ? 1 : 0);
    }
    if (!std::holds_alternative<starling::dataset::csv>(options) && !rows.empty()) {
      splits.push_back(split_of_rows(site.name, rows));
    }
    if (std::holds_alternative<starling::dataset::idx>(options))
      continue;  // no file has both halves
    for (std::size_t i = 0; i < site.train; ++i, ++train_row) {
      rows.emplace_back(fingerprint_of_row(*data.train, train_row), 0);
    }
    const auto validated = next_validation != validations.end() ? *next_validation++ : 0;
    for (std::size_t i = 0; i < validated; ++i, ++validation_row)
      rows.emplace_back(fingerprint_of_row(*data.validation, validation_row), 0);
    splits.push_back(split_of_rows(site.name, std::move(rows)));
  }
  return splits;
}

std::string to_json(const std::vector<held_out_split>& splits) {
  auto list = nlohmann::json::array();
  for (const auto& split : splits) {
    std::string bits;
    for (const bool evaluated : split.evaluated) bits += evaluated ? '1' : '0';
    list.push_back({{"site", split.site},
                    {"fingerprint", std::to_string(split.fingerprint)},
                    {"evaluated", bits}});
  }
  const nlohmann::json all{{"version", 1}, {"splits", list}};
  return all.dump(2, ' ', true, nlohmann::json::error_handler_t::replace) + '\n';
}

messages::result<std::vector<held_out_split>, std::string> held_out_splits_from_json(
    std::string_view text) {
  const auto all = nlohmann::json::parse(text, nullptr, false);
  if (!all.contains("version") || all["version"] != 1 || !all.contains("splits") ||
      !all["splits"].is_array()) {
    return messages::failure{std::string("expected a JSON object with version 1 and splits")};
  }
  std::vector<held_out_split> splits;
  for (const auto& entry : all["splits"]) {
    auto split = split_from_json(entry);
    if (!split) {
      return messages::failure{std::string("each split needs site, fingerprint and evaluated")};
    }
    splits.push_back(*std::move(split));
  }
  return splits;
}

std::optional<held_out_rows> find_held_out_rows(const std::vector<held_out_split>& splits,
                                                const dataset& examples) {
  if (splits.empty()) return std::nullopt;
  fingerprinted_rows rows;
  for (std::size_t row = 0; row < examples.size(); ++row) {
    if (std::isnan(examples.targets[row])) continue;
    rows.emplace_back(fingerprint_of_row(examples, row), row);
  }
  if (auto found = match_rows(splits, rows); found || rows.empty()) return found;
  rows.pop_back();  // training leaves out a last row of totals
  return match_rows(splits, std::move(rows));
}

std::optional<dataset> pixels_of_split(const std::vector<held_out_split>& splits,
                                       const input_scaling& scaling, const dataset& unscaled) {
  const auto same_size = [&](const auto& split) {
    return split.evaluated.size() == unscaled.size();
  };
  if (scaling.factor.empty() || std::ranges::none_of(splits, same_size)) return std::nullopt;
  const float factor = scaling.factor.front();
  const float nearest = 1 / factor;
  for (const float width :
       {nearest, std::nextafter(nearest, 0.0F), std::nextafter(nearest, 2 * nearest)}) {
    if (1 / width != factor) continue;
    auto pixels = unscaled;
    for (float& x : pixels.inputs) x = (x - scaling.offset.front()) / width;
    if (find_held_out_rows(splits, pixels)) return pixels;
  }
  return std::nullopt;
}

}  // namespace starling::optimizers
