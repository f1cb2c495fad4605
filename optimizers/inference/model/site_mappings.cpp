#include "optimizers/inference/model/site_mappings.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "messages/text/listed.hpp"
#include "messages/types/result.hpp"
#include "optimizers/datasets/dictionary/mapping.hpp"
#include "optimizers/inference/inputs/unit_factors.hpp"
#include "optimizers/inference/model/trained_model.hpp"

namespace starling::optimizers {

namespace {

/// None unless a mapping file could have said this. Throws: nlohmann::json::exception.
std::optional<table_mapping> stored_mapping_in(const nlohmann::json& variables) {
  table_mapping all;
  all.reserve(variables.size());
  for (const auto& given : variables.get_ref<const nlohmann::json::array_t&>()) {
    auto& one = all.emplace_back();
    given.at("name").get_to(one.name);
    given.at("column").get_to(one.column);
    given.at("from").get_to(one.from);
    given.at("to").get_to(one.to);
    given.at("factor").get_to(one.factor);
    given.at("offset").get_to(one.offset);
    given.at("unit").get_to(one.unit);
    given.at("date").get_to(one.date);
    const bool knows_date = one.date.empty() || one.date == "dmy" || one.date == "mdy";
    if (one.from.size() != one.to.size() || one.factor == 0 || !std::isfinite(one.factor) ||
        !std::isfinite(one.offset) || !knows_date)
      return std::nullopt;
  }
  return all;
}

}  // namespace

std::string mappings_json(const site_mappings& mappings) {
  nlohmann::ordered_json all{{"version", 1}};
  for (const auto& [site, mapping] : mappings) {
    auto& variables = all["sites"][site] = nlohmann::ordered_json::array();
    if (!mapping) continue;
    for (const auto& one : *mapping) {
      variables.push_back({{"name", one.name},
                           {"column", one.column},
                           {"from", one.from},
                           {"to", one.to},
                           {"factor", one.factor},
                           {"offset", one.offset},
                           {"unit", one.unit},
                           {"date", one.date}});
    }
  }
  return all.dump(1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n';
}

messages::result<site_mappings, std::string> parse_site_mappings(std::string_view text) {
  constexpr std::size_t bytes_max = std::size_t{64} << 20U;
  const messages::failure wrong{
      std::string("it is damaged, or of a later version of Starling; copy it again")};
  if (text.size() > bytes_max) return messages::failure{std::string("it has more than 64 MiB")};
  try {
    const auto all =
        nlohmann::json::parse(text, [](int depth, auto, const auto&) { return depth <= 5; });
    if (all.at("version") != 1 || !all.at("sites").is_object()) return wrong;
    site_mappings sites;
    site_mappings by_text;
    for (const auto& [site, variables] : all.at("sites").items()) {
      auto mapping = stored_mapping_in(variables);
      if (!mapping) return wrong;
      auto& shared = by_text[variables.dump()];
      if (!shared && !mapping->empty())
        shared = std::make_shared<const table_mapping>(*std::move(mapping));
      sites[site] = shared;
    }
    return sites;
  } catch (const nlohmann::json::exception&) {
    return wrong;
  }
}

std::optional<std::string> adopt_mappings(std::string_view text, trained_model& model) {
  auto sites = parse_site_mappings(text);
  if (!sites) return sites.error();
  model.mappings = *std::move(sites);
  for (const auto& entry : model.mappings) {
    if (!entry.first.empty()) model.units.sites.try_emplace(entry.first, model.units.common);
  }
  return std::nullopt;
}

std::vector<site_mappings::mapped_type> possible_mappings(const trained_model& model,
                                                          const std::string& site) {
  const auto& known = model.mappings;
  if (const auto named = known.find(site); named != known.end()) return {named->second};
  std::vector<site_mappings::mapped_type> all;
  for (const auto& [name, mapping] : known) {
    const bool applies = site.empty() || (name.empty() && site != common_site);
    if (applies && std::ranges::count(all, mapping) == 0) all.push_back(mapping);
  }
  if (all.empty()) all.emplace_back();
  return all;
}

std::string mapping_choices(const trained_model& model) {
  std::vector<std::string> names;
  names.reserve(model.mappings.size());
  for (const auto& entry : model.mappings) names.push_back(entry.first);
  return messages::listed(names) + "; or " + common_site + ", for rows that need no mapping";
}

std::optional<std::string> why_numbers_need_mapping(const trained_model& model,
                                                    const std::string& site) {
  for (const auto& mapping : possible_mappings(model, site)) {
    if (!mapping) continue;
    for (const auto& one : *mapping) {
      const bool changes = one.from != one.to || one.factor != 1 || one.offset != 0;
      if (!changes || std::ranges::count(model.schema.inputs, one.name) == 0) continue;
      return "the run's mapping changes the numbers of '" + one.name +
             "', and applies only to tables with named columns; for numbers that are already "
             "mapped, name the site '" +
             common_site + "'";
    }
  }
  return std::nullopt;
}

}  // namespace starling::optimizers
