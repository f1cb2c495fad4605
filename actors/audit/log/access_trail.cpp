#include "actors/audit/log/access_trail.hpp"

namespace starling::actors {

log_record access_trail::record(std::string_view use, std::string_view purpose,
                                std::uint64_t round) const {
  auto access = who_;
  access.use = use;
  access.purpose = purpose;
  access.round = round;
  return access_record(access);
}

std::vector<log_record> access_trail::started() const {
  std::vector<log_record> out;
  if (uses_.analyses) out.push_back(record("table", "analyse", 0));
  if (uses_.loads_train) out.push_back(record("train", "load", 0));
  if (uses_.loads_test) out.push_back(record("test", "load", 0));
  return out;
}

std::vector<log_record> access_trail::round_closed(std::uint64_t round) const {
  const auto every = uses_.evaluation_every;
  const bool evaluated = round == uses_.rounds_max || (every != 0 && round % every == 0);
  std::vector<log_record> out;
  if (uses_.trains) out.push_back(record("train", "train", round));
  if (uses_.filters) out.push_back(record("test", "filter", round));
  if (uses_.evaluates && evaluated) out.push_back(record("test", "evaluate", round));
  return out;
}

std::vector<log_record> access_trail::ended(const run_result& result) const {
  std::vector<log_record> out;
  if (uses_.trains && !result.succeeded() && result.rounds < uses_.rounds_max) {
    out.push_back(record("train", "train", result.rounds + 1));
  }
  if (uses_.evaluates && !result.model.empty()) out.push_back(record("test", "evaluate", 0));
  return out;
}

}  // namespace starling::actors
