#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/reports/run_result.hpp"
#include "messages/types/time.hpp"

// The records of audit-log.jsonl; see docs/reference/audit-log.md.

namespace starling::actors {

inline constexpr std::uint64_t audit_log_version = 1;

struct log_record {
  std::string_view type;
  std::string content;  ///< A JSON object with at least one member.
};

/// SHA-256 in hexadecimal, by file name.
using file_digests = std::map<std::string, std::string>;

/// The leaf of a record, without the line feed. The random `salt` keeps whoever has only hashes of
/// the tree from testing guesses of the content.
std::string log_line(const log_record& record, std::uint64_t index, messages::wall_time time,
                     std::span<const std::byte> salt);

struct run_start {
  std::string name{};
  std::string host{};
  std::string configuration{};  ///< As swarm.yaml has it.
  std::uint64_t first_round = 1;
  std::string resumed_from{};
  std::string started_from{};
  bool seeded_noise = false;
  std::string changes{};  ///< Of the settings since the checkpoint, as lines.
};
log_record start_record(const run_start& start);

/// `use`: "train" or "test". `commitment`: a salted hash of the examples.
log_record data_record(std::string_view use, std::string_view source, std::string_view commitment);

/// One use of the data. It has no count of rows, which a private run must not reveal.
struct data_access {
  std::string user{};  ///< The account that the process runs under.
  std::uint64_t process = 0;
  std::string host{};
  std::string source{};
  std::string_view use{};      ///< "train" or "test": which examples.
  std::string_view purpose{};  ///< "load", "train", "filter" or "evaluate".
  std::uint64_t round = 0;     ///< 0: outside a round.
};
log_record access_record(const data_access& access);

/// Its content is also a line of audit.jsonl.
log_record decision_record(const audit_record& decision);
/// `hosts`: the names for `round.hosts`. `model_hash`: empty where the round has no model.
log_record round_record(const round_report& round, const std::vector<std::string>& hosts,
                        std::string_view model_hash);
log_record witness_record(std::string_view host, std::string_view finding);
log_record result_record(const run_result& result, const file_digests& files);

struct logged_result {
  bool succeeded = false;
  file_digests files{};
};
/// None unless the line is a valid record of the type `result`.
std::optional<logged_result> parse_result_line(std::string_view line);

}  // namespace starling::actors
