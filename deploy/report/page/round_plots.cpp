#include "deploy/report/page/round_plots.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <set>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/node_names.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/plots.hpp"
#include "deploy/report/page/round_buckets.hpp"

namespace starling::deploy {

namespace {

constexpr std::size_t peers_max = 20;

/// A host evaluates its own nodes only, and on its own data where each has its own.
std::string of_this_host(const run_result& r) {
  return r.host.empty() ? "" : " Evaluated on host " + printable(r.host) + ", for its own nodes.";
}

std::string loss_figure(const run_result& r) {
  const auto parts = buckets(r, line_points_max);
  line_plot plot;
  plot.name = "Loss over rounds";
  plot.x = along_rounds(r, parts);
  plot.y = {.unit = measure::real, .may_be_log = true};
  plot.lines = {{"mean model", "accent",
                 figures(r, parts, merged::mean, [](const auto& x) { return x.loss; })},
                {"training", "warm",
                 figures(r, parts, merged::mean, [](const auto& x) { return x.train_loss; })}};
  plot.band_low =
      series{"least node", "accent",
             figures(r, parts, merged::least, [](const auto& x) { return x.loss_min; })};
  plot.band_high =
      series{"greatest node", "accent",
             figures(r, parts, merged::greatest, [](const auto& x) { return x.loss_max; })};
  return figure_block("Loss",
                      "On held-out data, and as the nodes report it of their training." +
                          of_this_host(r) + shared("point", parts),
                      draw_legend({{"accent", "all nodes combined"},
                                   {"accent", "range of honest nodes", true},
                                   {"warm", "in training"}}),
                      draw(plot));
}

/// Bars of one figure per round.
template <class Figure>
std::string bars(const run_result& r, const char* title, const char* sentence, measure unit,
                 const Figure& value) {
  const auto parts = buckets(r, bars_max);
  bar_plot plot;
  plot.name = std::string(title) + " per round";
  plot.x = along_rounds(r, parts);
  plot.y = {.unit = unit, .from_zero = true};
  plot.stacks = {{title, "quiet", figures(r, parts, merged::mean, value)}};
  return figure_block(title, sentence + shared("bar", parts), "", draw(plot));
}

/// The reasons that one pair of figures shows.
struct reason_group {
  const char* title;
  const char* caption;
  const char* peer_title;
  const char* verb;
  reason_filter drawn;
  reason_filter counted;  ///< What the peers are ranked by.
};
constexpr reason_group rejections{
    "Rejected updates",   "Not used, by reason. Each receiver counts.",
    "Rejections by peer", "rejected",
    is_rejection,         is_rejection};
constexpr reason_group down_weightings{
    "Down-weighted updates",  "Used with less than their full weight, often only slightly less.",
    "Down-weighting by peer", "down-weighted",
    is_down_weighting,        is_down_weighting};
/// For a run without `round_report::verdicts`. Its page is verified by drawing it again.
constexpr reason_group all_reasons{"Rejected updates",
                                   "Rejected or down-weighted, by reason.",
                                   "Rejections by peer",
                                   "rejected",
                                   [](messages::refusal why) { return !is_unused(why); },
                                   is_refusal};

std::string reasons_by_round(const run_result& r, const reason_group& group) {
  const auto parts = buckets(r, bars_max);
  bar_plot plot;
  plot.name = std::string(group.title) + " by reason over rounds";
  plot.x = along_rounds(r, parts);
  plot.y = {.unit = measure::count, .from_zero = true, .whole_steps = true};
  std::vector<legend_entry> legend;
  for (std::size_t i = messages::refusal_kinds; i-- > 0;) {
    if (!group.drawn(static_cast<messages::refusal>(i))) continue;
    const auto count = [i](const round_report& x) { return x.verdicts.value_or(x.refused)[i]; };
    std::uint64_t total = 0;
    for (const round_report& x : r.per_round) total += count(x);
    if (total == 0) continue;
    std::string name(messages::refusal_names[i]);
    const std::string tone = name;
    std::replace(name.begin(), name.end(), '_', ' ');
    plot.stacks.push_back({name, tone, figures(r, parts, merged::mean, count)});
    legend.push_back({tone, name + " " + describe(measure::count, static_cast<double>(total))});
  }
  if (plot.stacks.empty()) return "";
  return figure_block(group.title, group.caption + shared("bar", parts), draw_legend(legend),
                      draw(plot));
}

std::string reasons_by_peer(const run_result& result,
                            const std::map<messages::node_id, refusal_counts>& counts,
                            const reason_group& group) {
  const std::set<messages::node_id> adversaries(result.adversaries.begin(),
                                                result.adversaries.end());
  std::vector<std::pair<messages::node_id, refusal_counts>> peers(counts.begin(), counts.end());
  const auto sum = [&](const refusal_counts& one) { return total(one, group.counted); };
  std::erase_if(peers, [&](const auto& p) { return sum(p.second) == 0; });
  const std::size_t refused_peers = peers.size();
  for (const messages::node_id a : adversaries) {  // one that nobody refused is worth a row too
    const auto found = counts.find(a);
    if (peers.size() >= peers_max) break;
    if (found == counts.end() || sum(found->second) == 0) {
      peers.emplace_back(a, refusal_counts{});
    }
  }
  std::stable_sort(peers.begin(), peers.end(),
                   [&](const auto& a, const auto& b) { return sum(a.second) > sum(b.second); });
  row_plot plot;
  plot.name = std::string(group.title) + " by peer";
  for (const std::string_view reason : messages::refusal_names) plot.tones.emplace_back(reason);
  for (std::size_t i = 0; i < std::min(peers.size(), peers_max); ++i) {
    const bool liar = adversaries.contains(peers[i].first);
    row_plot::row row{node_label(result, peers[i].first.value),
                      liar,
                      {peers[i].second.begin(), peers[i].second.end()}};
    for (std::size_t why = 0; why < row.parts.size(); ++why) {
      if (!group.drawn(static_cast<messages::refusal>(why))) row.parts[why] = 0;
    }
    plot.rows.push_back(std::move(row));
  }
  std::string sentence = "Whose updates were " + std::string(group.verb) + ", by the same reasons.";
  if (refused_peers == 0) plot.rows.clear();
  if (refused_peers > peers_max) {
    sentence += " The " + std::to_string(peers_max) + " most often " + group.verb + ", of " +
                grouped(refused_peers) + ".";
  }
  return figure_block(group.peer_title, sentence, "", draw(plot));
}

}  // namespace

std::string accuracy_figure(const run_result& r) {
  const auto parts = buckets(r, line_points_max);
  line_plot plot;
  plot.name = "Accuracy over rounds";
  plot.x = along_rounds(r, parts);
  plot.y = {.unit = measure::fraction};
  plot.lines = {{"mean model", "accent",
                 figures(r, parts, merged::mean, [](const auto& x) { return x.accuracy; })}};
  plot.band_low =
      series{"worst node", "accent",
             figures(r, parts, merged::least, [](const auto& x) { return x.accuracy_min; })};
  plot.band_high =
      series{"best node", "accent",
             figures(r, parts, merged::greatest, [](const auto& x) { return x.accuracy_max; })};
  return figure_block(
      "Accuracy", "On held-out data." + of_this_host(r) + shared("point", parts),
      draw_legend({{"accent", "all nodes combined"}, {"accent", "range of honest nodes", true}}),
      draw(plot));
}

/// One figure for each of the program's own metrics, up to a dozen; of the rest the last value.
std::string own_figures(const run_result& r) {
  constexpr std::size_t shown_max = 12;
  const auto parts = buckets(r, line_points_max);
  std::string out;
  std::string rest;
  std::size_t shown = 0;
  for (const auto& [name, last] : r.metrics) {
    if (r.reinforcement && name == "return") continue;
    const auto has_it = [&key = name](const auto& round) { return round.metrics.contains(key); };
    if (std::ranges::none_of(r.per_round, has_it) || ++shown > shown_max) {
      rest += "<li>" + escaped(name) + ": " + escaped(describe(measure::real, last)) + "</li>";
      continue;
    }
    line_plot plot;
    plot.name = name + " over rounds";
    plot.x = along_rounds(r, parts);
    plot.y = {.unit = measure::real};
    plot.lines = {{name, "accent", figures(r, parts, merged::mean, [&key = name](const auto& x) {
                     const auto found = x.metrics.find(key);
                     return found == x.metrics.end() ? std::numeric_limits<double>::quiet_NaN()
                                                     : found->second;
                   })}};
    out += figure_block(name, "Of all nodes combined." + shared("point", parts), "", draw(plot));
  }
  if (rest.empty()) return out;
  return out + figure_block("Further metrics", "Their last values; rounds.csv has those of rounds.",
                            "", "<ul>" + rest + "</ul>");
}

std::string learning_figures(const run_result& result) {
  const bool numbers = result.held_out ? result.held_out->labels.empty()
                                       : std::isnan(result.accuracy) && !std::isnan(result.loss);
  return (numbers ? "" : accuracy_figure(result)) + loss_figure(result) + own_figures(result);
}

std::string refusals_figure(const run_result& r) {
  if (r.verdicts_by_peer.empty()) return reasons_by_round(r, all_reasons);
  return reasons_by_round(r, rejections) + reasons_by_round(r, down_weightings);
}

std::string bytes_figure(const run_result& result) {
  return bars(result, "Bytes sent",
              result.host.empty() ? "Per round, as if every message were encoded."
                                  : "Per round, to other hosts, after compression.",
              measure::bytes, [](const auto& x) { return x.bytes; });
}

std::string duration_figure(const run_result& result) {
  return bars(result, "Round duration",
              result.virtual_seconds > 0 ? "Virtual time since the round before."
                                         : "Since the round before.",
              measure::seconds, [](const auto& x) { return x.seconds; });
}

std::string peer_figure(const run_result& result) {
  const auto& verdicts = result.verdicts_by_peer;
  if (verdicts.empty()) return reasons_by_peer(result, result.refused_by_peer, all_reasons);
  std::string out;
  for (const auto& group : {rejections, down_weightings}) {
    const auto has_any = [&](const auto& peer) { return total(peer.second, group.counted) > 0; };
    if (std::ranges::any_of(verdicts, has_any)) out += reasons_by_peer(result, verdicts, group);
  }
  return out;
}

}  // namespace starling::deploy
