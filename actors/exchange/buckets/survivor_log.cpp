#include "actors/exchange/buckets/survivor_log.hpp"

#include <sstream>

namespace starling::actors {

survivor_log::survivor_log(std::string_view earlier, writer store) : store_(std::move(store)) {
  std::istringstream lines{std::string(earlier)};
  for (std::string line; std::getline(lines, line);) {
    std::pair<std::uint64_t, std::uint64_t> sum;
    std::string survivors;
    std::string end;
    if (std::istringstream(line) >> sum.first >> sum.second >> survivors >> end)
      sums_.emplace(sum, survivors);
  }
}

bool survivor_log::allows(std::uint64_t round, std::uint64_t bucket, const std::string& survivors) {
  const std::scoped_lock lock(mutex_);
  if (const auto known = sums_.find({round, bucket}); known != sums_.end())
    return known->second == survivors;
  const auto line =
      std::to_string(round) + ' ' + std::to_string(bucket) + ' ' + survivors + " end\n";
  if (store_ && !store_(line)) return false;
  sums_[{round, bucket}] = survivors;
  return true;
}

}  // namespace starling::actors
