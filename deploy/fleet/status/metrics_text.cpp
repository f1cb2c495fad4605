#include "deploy/fleet/status/metrics_text.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <optional>

#include "actors/core/reports/run_result.hpp"
#include "deploy/report/figures/figures.hpp"
#include "transports/http/wire_format.hpp"

namespace starling::deploy {
namespace {

using messages::failure;

/// Where the labels end that begin at `from`, just after their brace; npos: they do not.
std::size_t end_of_labels(std::string_view line, std::size_t from) {
  bool quoted = false;
  for (std::size_t i = from + 1; i < line.size(); ++i) {
    if (quoted && line[i] == '\\') {
      ++i;
    } else if (line[i] == '"') {
      quoted = !quoted;
    } else if (!quoted && line[i] == '}') {
      return i + 1;
    }
  }
  return line.npos;
}

/// from_chars takes "nan" and "inf", as Prometheus writes them in capitals too.
std::optional<double> sample_value(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  double value = 0;
  const char* end = text.data() + text.size();
  const auto [stop, wrong] = std::from_chars(text.data(), end, value);
  if (wrong != std::errc() || (stop != end && *stop != ' ')) return std::nullopt;  // then: a time
  return value;
}

bool is_of_used_updates(std::string_view line) {
  return std::ranges::any_of(messages::refusal_names, [line](const std::string_view& reason) {
    const auto why = static_cast<messages::refusal>(&reason - messages::refusal_names.data());
    return !is_rejection(why) && line.find("reason=\"" + std::string(reason) + '"') != line.npos;
  });
}

}  // namespace

std::string scrape_request(const std::string& address, const std::string& token) {
  return "GET /metrics HTTP/1.0\r\nHost: " + address +
         (token.empty() ? "" : "\r\nAuthorization: Bearer " + token) +
         "\r\nConnection: close\r\n\r\n";
}

messages::result<std::string, std::string> scraped_body(
    const std::function<std::optional<transports::http_response>()>& read) try {
  auto response = read();
  if (!response) return failure{std::string("the answer was cut short")};
  if (response->status != 200) return failure{"the answer is " + printable(response->status_line)};
  return std::move(response->body);
} catch (const transports::http_error& error) {
  return failure{std::string(error.status == 413 ? "the answer is longer than metrics are"
                                                 : "the peer is not an HTTP server")};
}

messages::result<std::string, std::string> http_body(std::string answer) {
  transports::http_response_parser parser(scrape_bytes_max);
  return scraped_body([&] { return parser.read(answer, true); });
}

messages::result<metric_values, std::string> read_metrics(std::string_view text) {
  metric_values all;
  while (!text.empty()) {
    const auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.empty() || line.starts_with('#')) continue;
    const auto name = line.substr(0, line.find_first_of("{ "));
    auto rest = line.substr(name.size());
    if (rest.starts_with('{')) {
      const auto end = end_of_labels(rest, 0);
      rest = end == rest.npos ? std::string_view() : rest.substr(end);
    }
    const auto value = rest.starts_with(' ') ? sample_value(rest.substr(1)) : std::nullopt;
    if (name.empty() || !value) {
      constexpr std::size_t shown = 80;
      return failure{"not a metric: " + printable(line.substr(0, shown))};
    }
    if (name.ends_with("_bucket")) continue;
    all[std::string(name)] += *value;
    if (name == "starling_proposals_refused_total" && is_of_used_updates(line))
      all[used_updates_figure] += *value;
    if (all.size() > samples_max) return failure{std::string("more figures than a node has")};
  }
  return all;
}

}  // namespace starling::deploy
