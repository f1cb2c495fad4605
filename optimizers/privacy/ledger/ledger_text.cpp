#include "optimizers/privacy/ledger/ledger_text.hpp"

#include <algorithm>
#include <charconv>
#include <span>
#include <vector>

#include "messages/text/number_format.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::optimizers {
namespace {

constexpr std::string_view ledger_magic = "starling-privacy-ledger ";
constexpr std::string_view ledger_version = "1";

std::vector<std::string_view> split_ledger_text(std::string_view text, char separator) {
  std::vector<std::string_view> pieces;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(separator), text.size());
    pieces.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return pieces;
}

template <class Number>
bool read_ledger_number(std::string_view word, Number& number) {
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
  return error == std::errc() && end == word.data() + word.size();
}

/// Adds a `limit` or `gaussian` line to the ledger, or returns what is wrong with it.
std::string read_ledger_line(std::string_view line, privacy_ledger& ledger) {
  const auto words = split_ledger_text(line, ' ');
  privacy_budget limit;
  if (words.size() == 3 && words[0] == "limit" && !ledger.limit &&
      read_ledger_number(words[1], limit.epsilon) && read_ledger_number(words[2], limit.delta)) {
    ledger.limit = limit;
    return budget_problem(limit);
  }
  gaussian_steps entry;
  if (words.size() == 4 && words[0] == "gaussian" && read_ledger_number(words[1], entry.noise) &&
      read_ledger_number(words[2], entry.sample_rate) &&
      read_ledger_number(words[3], entry.steps)) {
    ledger.entries.push_back(entry);
    if (ledger.entries.size() <= ledger_entries_max) return steps_problem(entry);
    return "more than " + messages::grouped(ledger_entries_max) + " entries";
  }
  return "expected `gaussian NOISE SAMPLE_RATE STEPS`, or one `limit EPSILON DELTA`";
}

/// Returns what is wrong with the first line or the size, or nothing.
std::string ledger_header_problem(std::string_view text) {
  if (text.empty()) return "the file is empty, which a privacy ledger never is";
  if (!text.starts_with(ledger_magic)) {
    return "not a privacy ledger: it must start with `starling-privacy-ledger`";
  }
  const auto rest = text.substr(ledger_magic.size());
  const auto version = rest.substr(0, std::min(rest.find_first_of(" \t\r\n"), std::size_t{20}));
  if (!version.empty() && version != ledger_version) {
    return "the ledger has version " + messages::printable(version) +
           ", and this release reads version " + std::string(ledger_version);
  }
  if (text.size() <= ledger_bytes_max) return {};
  return "the privacy ledger exceeds " + messages::grouped(ledger_bytes_max) + " bytes";
}

}  // namespace

std::string ledger_to_text(const privacy_ledger& ledger) {
  std::string body(ledger_magic);
  body.append(ledger_version).append("\nunit ").append(name_of(ledger.unit)).append("\n");
  if (ledger.limit) {
    body +=
        "limit " + exact_text(ledger.limit->epsilon) + ' ' + exact_text(ledger.limit->delta) + '\n';
  }
  for (const auto& entry : ledger.entries) {
    body += "gaussian " + exact_text(entry.noise) + ' ' + exact_text(entry.sample_rate) + ' ' +
            std::to_string(entry.steps) + '\n';
  }
  return with_ledger_checksum(body);
}

messages::result<privacy_ledger, std::string> ledger_from_text(std::string_view text) {
  if (auto problem = ledger_header_problem(text); !problem.empty()) {
    return messages::failure{std::move(problem)};
  }
  const auto body = text.substr(0, text.rfind("\nchecksum ") + 1);  // Empty without that line.
  if (with_ledger_checksum(body) != text) {
    return messages::failure{std::string(
        "the ledger is damaged or was edited: its checksum is missing or does not match, so what "
        "it has spent is unknown; restore it from a copy that includes the last run")};
  }
  const auto lines = split_ledger_text(body, '\n');
  if (lines.size() < 2 || lines[0].substr(ledger_magic.size()) != ledger_version ||
      (lines[1] != "unit example" && lines[1] != "unit member")) {
    return messages::failure{
        std::string("line 2: expected `unit example` or `unit member` after the version")};
  }
  privacy_ledger ledger;
  ledger.unit = lines[1] == "unit example" ? ledger_unit::example : ledger_unit::member;
  for (std::size_t i = 2; i < lines.size(); ++i) {
    if (const auto problem = read_ledger_line(lines[i], ledger); !problem.empty()) {
      return messages::failure{"line " + std::to_string(i + 1) + ": " + problem};
    }
  }
  return ledger;
}

std::string with_ledger_checksum(std::string_view body) {
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(body)));
  return std::string(body) + "checksum " + hash.hex() + '\n';
}

}  // namespace starling::optimizers
