#include "deploy/report/members/counted_json.hpp"

#include <charconv>
#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>

#include "deploy/report/figures/json_values.hpp"

namespace starling::deploy {

namespace {

using nlohmann::json;
using ordered = nlohmann::ordered_json;

double rounded(double share) {
  return std::round(share * 1e7) / 1e7;
}
/// Of an equal share; null where the node was not heard.
ordered part(double counted) {
  if (!std::isfinite(counted)) return nullptr;
  return std::round(counted * 1e4) / 1e4;
}

/// What one node has; none where it is something else.
bool read_node(const json& object, counted_node& mean, std::vector<float>& over_rounds) {
  const json& share = json_member(object, "share");
  const json& equal = json_member(object, "equal_share");
  const json& each = json_member(object, "over_rounds");
  if (!share.is_number() || !equal.is_number() || !each.is_array()) return false;
  if (each.size() > counted_run::places_max) return false;
  const json& weighted = json_member(object, "weighted_share");
  if (!weighted.is_number() && !weighted.is_null()) return false;
  mean = {share.get<double>(), equal.get<double>(),
          weighted.is_null() ? 0 : weighted.get<double>()};
  for (const json& one : each) {
    if (!one.is_number() && !one.is_null()) return false;
    over_rounds.push_back(one.is_null() ? std::numeric_limits<float>::quiet_NaN()
                                        : one.get<float>());
  }
  return true;
}

}  // namespace

std::string counted_members(const counted_run& counted) {
  if (counted.mean.empty()) return "";
  std::string out = ",\n  \"counted_rounds_each\": " + std::to_string(counted.rounds_each) +
                    ",\n  \"counted\": {";
  for (std::size_t i = 0; i < counted.mean.size(); ++i) {
    const counted_node mean{rounded(counted.mean[i].share), rounded(counted.mean[i].equal)};
    ordered node = {{"share", mean.share},
                    {"equal_share", mean.equal},
                    {"counted", part(mean.counted())},
                    {"over_rounds", ordered::array()}};
    if (counted.mean[i].weighted > 0) node["weighted_share"] = rounded(counted.mean[i].weighted);
    for (const float one : counted.over_rounds[i]) node["over_rounds"].push_back(part(one));
    out += (i == 0 ? "\n    \"" : ",\n    \"") + std::to_string(i) + "\": " + node.dump();
  }
  return out + "\n  }";
}

std::optional<std::string> read_counted(const json& object, counted_run& out) {
  const json& nodes = json_member(object, "counted");
  if (nodes.is_null()) return std::nullopt;
  const json& each = json_member(object, "counted_rounds_each");
  if (!each.is_number_unsigned() || each.get<std::uint64_t>() == 0) {
    return "\"counted_rounds_each\" must be a number above 0";
  }
  out.rounds_each = each.get<std::uint64_t>();
  if (!nodes.is_object() || nodes.size() > counted_nodes_max) {
    return "\"counted\" must be an object of at most " + std::to_string(counted_nodes_max) +
           " nodes";
  }
  out.mean.resize(nodes.size());
  out.over_rounds.resize(nodes.size());
  for (const auto& [key, node] : nodes.items()) {
    std::size_t id = nodes.size();
    std::from_chars(key.data(), key.data() + key.size(), id);
    if (id >= nodes.size() || std::to_string(id) != key) {
      return "\"counted\" must have a member for each node, from 0 on";
    }
    if (!node.is_object() || !read_node(node, out.mean[id], out.over_rounds[id])) {
      return "\"counted." + key + "\" must be an object of shares";
    }
  }
  return std::nullopt;
}

}  // namespace starling::deploy
