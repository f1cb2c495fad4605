#pragma once

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/audit/log/log_records.hpp"

namespace starling::actors {

/// What a process does with the data of its run.
struct data_uses {
  bool loads_train = false;
  bool loads_test = false;
  bool trains = false;
  bool evaluates = false;
  bool filters = false;                ///< `aggregation.by_loss` tries updates on the test set.
  std::uint64_t evaluation_every = 0;  ///< 0: only in round `rounds_max`.
  std::uint64_t rounds_max = 0;
  bool analyses = false;  ///< A federated program reads a table.
};

/// Makes the `access` records of one process. They follow from the settings and the rounds alone,
/// so they reveal nothing about the rows.
class access_trail {
 public:
  /// `who`: the members that all records share.
  access_trail(data_access who, data_uses uses) : who_(std::move(who)), uses_(uses) {}

  [[nodiscard]] std::vector<log_record> started() const;
  [[nodiscard]] std::vector<log_record> round_closed(std::uint64_t round) const;
  /// A run that has not succeeded may have trained in the round that it did not close.
  [[nodiscard]] std::vector<log_record> ended(const run_result& result) const;

 private:
  [[nodiscard]] log_record record(std::string_view use, std::string_view purpose,
                                  std::uint64_t round) const;

  data_access who_;
  data_uses uses_;
};

}  // namespace starling::actors
