#include "deploy/report/rounds_csv.hpp"

#include <array>
#include <charconv>
#include <cmath>
#include <set>

#include "messages/text/csv_field.hpp"

namespace starling::deploy {

namespace {

/// Shortest text that reads back as the same number.
std::string field(double value) {
  if (!std::isfinite(value)) return "";
  std::array<char, 32> buffer{};
  return {buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), value).ptr};
}

/// Names of the program's own metrics, in any round.
std::set<std::string> metrics_in(const run_result& result) {
  std::set<std::string> names;
  for (const round_report& r : result.per_round) {
    for (const auto& [name, value] : r.metrics) names.insert(name);
  }
  return names;
}

void append_line(std::string& out, const round_report& r, const std::set<std::string>& metrics,
                 bool with_epsilon) {
  out += std::to_string(r.round);
  for (const double figure :
       {r.loss, r.accuracy, r.loss_min, r.loss_max, r.accuracy_min, r.accuracy_max, r.train_loss}) {
    out += ',' + field(figure);
  }
  out += ',' + std::to_string(r.accepted) + ',' + std::to_string(total(r.refused));
  for (std::size_t i = 0; i < r.refused.size(); ++i) {
    const bool refused = !is_unused(static_cast<messages::refusal>(i));
    out += ',' + std::to_string(refused ? r.refused[i] : 0);
  }
  out += ',' + std::to_string(r.failed) + ',' + std::to_string(r.live_nodes) + ',' +
         field(r.seconds) + ',' + std::to_string(r.bytes) + ',' + field(r.loss_median) + ',' +
         field(r.diversity) + ',' + std::to_string(r.evaluations) + ',' +
         std::to_string(late(r.refused)) + ',' + std::to_string(repeated(r.refused));
  if (with_epsilon) out += ',' + field(r.epsilon);
  for (const auto& name : metrics) {
    const auto found = r.metrics.find(name);
    out += ',' + (found == r.metrics.end() ? std::string() : field(found->second));
  }
  out += '\n';
}

}  // namespace

std::string rounds_csv(const run_result& result) {
  std::string out =
      "round,loss,accuracy,loss_min,loss_max,accuracy_min,accuracy_max,train_loss,accepted,refused";
  for (const std::string_view reason : messages::refusal_names) {
    out += ",refused_" + std::string(reason);
  }
  out += ",failed,live_nodes,seconds,bytes,loss_median,diversity,evaluations,late,repeated";
  if (result.privacy) out += result.privacy->seeded ? ",epsilon_not_private" : ",epsilon";
  const auto metrics = metrics_in(result);
  for (const auto& name : metrics) out += ',' + messages::csv_field(name);
  out += '\n';
  for (const round_report& r : result.per_round) {
    append_line(out, r, metrics, result.privacy.has_value());
  }
  return out;
}

}  // namespace starling::deploy
