#include "deploy/report/members/kept_out.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/node_names.hpp"

namespace starling::deploy {

namespace {

using nodes = std::vector<std::size_t>;

constexpr std::size_t named_max = 6;

/// "1, 2 and 3"; of many the first ones.
std::string listed(const std::vector<std::string>& items, std::size_t more) {
  std::string out;
  for (std::size_t i = 0; i < items.size(); ++i) {
    const bool last = i + 1 == items.size() && more == 0;
    out += (i == 0 ? "" : last ? " and " : ", ") + items[i];
  }
  return more > 0 ? out + " and " + grouped(more) + " more" : out;
}

std::string names_of(const run_result& result, const nodes& some) {
  std::vector<std::string> names;
  for (const std::size_t i : some) {
    if (names.size() < named_max) names.push_back(node_name(result, i));
  }
  return listed(names, some.size() - names.size());
}

std::string percent(double share) {
  const double hundredths = 100 * share;
  return fixed(hundredths, hundredths > 0 && hundredths < 0.95 ? 1 : 0) + " %";
}

/// Of three or more the least and the greatest.
std::string how_much(const counted_run& counted, const nodes& some) {
  std::vector<double> figures;
  for (const std::size_t i : some) figures.push_back(counted.mean[i].counted());
  if (figures.size() == 1) return percent(figures[0]);
  if (figures.size() == 2) return percent(figures[0]) + " and " + percent(figures[1]);
  const auto [least, most] = std::ranges::minmax(figures);
  return percent(least) + (percent(least) == percent(most) ? "" : " to " + percent(most));
}

}  // namespace

std::string kept_out(const run_result& result) {
  const counted_run& counted = result.counted;
  nodes liars_out;
  nodes liars_in;
  nodes honest_out;
  for (std::size_t i = 0; i < counted.mean.size(); ++i) {
    const double much = counted.mean[i].influence();
    if (std::isnan(much)) continue;
    const messages::node_id id{static_cast<std::uint32_t>(i)};
    const bool liar = std::ranges::find(result.adversaries, id) != result.adversaries.end();
    const bool out = much < counted_run::kept_out_below;
    if (liar) (out ? liars_out : liars_in).push_back(i);
    if (!liar && out) honest_out.push_back(i);
  }
  const auto counting = [&](const nodes& some) {
    return names_of(result, some) + " (counted " + how_much(counted, some) + " of an equal share)";
  };
  if (result.adversaries.empty()) return honest_out.empty() ? "" : counting(honest_out);
  std::string out;
  const auto add = [&](const char* words, const nodes& some) {
    if (!some.empty()) out += (out.empty() ? "" : "; ") + (words + counting(some));
  };
  add("", liars_out);
  if (!liars_out.empty()) add("but not ", liars_in);
  add("of the honest nodes ", honest_out);
  if (!liars_out.empty() || liars_in.empty()) return out;
  if (out.empty()) out = "nobody";
  add(liars_in.size() == 1 ? "not even adversary " : "not even the adversaries ", liars_in);
  return out;
}

}  // namespace starling::deploy
