// What a part does instead of stopping at a small cell: it withdraws from one analysis, or leaves
// the cell rule to the masked total.

#include <algorithm>
#include <utility>

#include "actors/program/part/part_state.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/programs/graph/setting_note.hpp"

namespace starling::programs {

namespace {

/// Each tells the centre one more bit than a stop. A study has two for each of 32 analyses.
constexpr std::size_t analyses_max = 64;

/// The key of `control_scope::counts` under which a snapshot keeps a withdrawal.
std::string withdrawal_key(const std::string& analysis) {
  return "withdrawn from " + analysis;
}

}  // namespace

void part_state::read_analyses() {
  const std::string_view prefix = analysis_note_prefix;
  for (const auto& note : notes) {
    if (note.first.starts_with(prefix)) analyses.push_back(note.first.substr(prefix.size()));
  }
  if (analyses.size() > analyses_max) analyses.clear();
}

const std::string* part_state::analysis_of(const std::string& name) const {
  const std::string* longest = nullptr;  // they are sorted
  for (const auto& prefix : analyses) {
    if (name.starts_with(prefix)) longest = &prefix;
  }
  return longest;
}

bool part_state::has_withdrawn(const std::string& name) const {
  const auto* analysis = analysis_of(name);
  return analysis != nullptr && scope.counts.contains(withdrawal_key(*analysis));
}

bool part_state::withdraw(const std::function<bool(const disclosed_value&)>& is_affected,
                          const std::string& why) {
  if (!may_withdraw || analyses.empty()) return false;
  std::set<const std::string*> affected;
  for (const auto& each : parts) {
    for (const auto& sent : each.leaves.values) {
      if (is_affected(sent)) affected.insert(sent.to == centre ? analysis_of(sent.name) : nullptr);
    }
  }
  if (affected.empty() || affected.contains(nullptr)) return false;
  for (const auto* analysis : affected) {
    if (!scope.counts.emplace(withdrawal_key(*analysis), 1).second) continue;
    dispatch({.to = directory.peers.centre,
              .kind = message_kind::withdrawal,

              .slot = *analysis});
    const bool is_inner = std::ranges::any_of(analyses, [&](const std::string& outer) {
      return &outer != analysis && analysis->starts_with(outer);
    });
    const auto name = messages::printable(analysis->substr(0, analysis->size() - 1));
    if (!is_inner)
      withdrawal_texts.push_back("withdraws from " + (name.empty() ? "the analysis" : name) + ": " +
                                 why);
  }
  return true;
}

bool part_state::withdraw_table(const std::string& slot, const std::string& why) {
  return withdraw([&](const disclosed_value& sent) { return sent.origin.tables.contains(slot); },
                  why);
}

bool part_state::accept_withdrawal(const part_message& message) {
  const auto site = directory.peers.site_of(message.from);
  if (!site || directory.me != directory.peers.centre ||
      std::ranges::count(analyses, message.slot) == 0)
    return false;
  auto& known = outputs[message.slot + withdrawals_output];
  const auto count = directory.peers.sites.size();
  if (known.doubles.size() != count)
    known = make_tensor(element::float64, {sites()}, std::vector<double>(count));
  known.doubles[*site] = 1;
  return true;
}

std::vector<named_value> part_state::take_cells(const node& exchange) {
  std::vector<named_value> cells;
  const auto take = [&](const std::string& sum, const std::string& name) {
    const auto counts = unchecked_cells.extract(sum);
    if (counts)
      cells.push_back(
          {name, make_tensor(element::float64, {std::ssize(counts.mapped())}, counts.mapped())});
  };
  take("", "a column with two values");
  // The disclosure lists the values in the order of the nodes. Their names may repeat.
  for (const auto& each : parts) {
    auto sent = each.leaves.values.begin();
    for_each_node(each.nodes, [&](const node& one) {
      for (std::size_t i = 0; is_starling(one, "Transmit") && i < one.inputs.size(); ++i, ++sent) {
        if (&one != &exchange) continue;
        for (const auto& sum : sent->origin.sums) take(sum, sent->name);
      }
    });
  }
  return cells;
}

}  // namespace starling::programs
