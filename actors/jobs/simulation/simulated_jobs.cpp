#include "actors/jobs/simulation/simulated_jobs.hpp"

#include <cstring>
#include <set>
#include <vector>

#include "actors/jobs/format/job_json.hpp"
#include "actors/jobs/format/result_check.hpp"
#include "messages/types/random.hpp"

namespace starling::actors {

namespace {

constexpr std::uint64_t simulated_items_max = 8;

/// Items are below 2^24, so the sum of a job fits.
std::int32_t simulated_sum(std::string_view input) {
  std::int32_t sum = 0;
  for (std::size_t at = 0; at < input.size(); at += sizeof sum) {
    std::int32_t item = 0;
    std::memcpy(&item, input.data() + at, sizeof item);
    sum += item;
  }
  return sum;
}

/// The same on every worker that computes this shard.
messages::random_source random_for_shard(const shard_work& work, std::string_view purpose) {
  const auto of_input = messages::substream(0, text_of(work.input).substr(0, 64));
  return messages::random_source(messages::substream(of_input, purpose));
}

}  // namespace

job simulated_job(const job_simulation_options& options, std::uint64_t index) {
  messages::random_source random(messages::substream(options.seed, "job", index));
  job what{.task = "simulated", .redundancy = options.redundancy};
  if (options.input_bytes > 0) {
    what.input.resize(options.input_bytes);
    for (auto& byte : what.input) byte = static_cast<char>(random());
  } else {
    std::vector<std::int32_t> items(1 + random.below(simulated_items_max));
    for (auto& item : items) item = static_cast<std::int32_t>(1 + random.below(1U << 24U));
    what.dataset(items);
  }
  complete(what);
  return what;
}

shard_outcome simulated_outcome(const shard_work& work) {
  shard_outcome outcome{.engine = "simulated"};
  if (work.task->sums) {
    const auto sum = simulated_sum(text_of(work.input));
    outcome.result.output.assign(reinterpret_cast<const char*>(&sum), sizeof sum);
  } else {
    outcome.result.output = sha256(text_of(work.input));
  }
  auto random = random_for_shard(work, "time");
  const std::uint64_t milliseconds_max = random.below(20) == 0 ? 3000 : 50;
  outcome.simulated_time = std::chrono::milliseconds(1 + random.below(milliseconds_max));
  return outcome;
}

bool falsify(shard_outcome& outcome, const shard_work& work, double lie_rate) {
  if (random_for_shard(work, "lie").uniform() >= lie_rate) return false;
  ++outcome.result.output.front();
  return true;
}

std::string simulated_result_problem(const job& what, const json_value& status) {
  try {
    check_result(status);
  } catch (const std::exception& error) {
    return error.what();
  }
  for (const auto& shard : status.at("breakdown")) {
    std::set<std::string> keys;
    for (const auto& receipt : shard.at("receipts")) keys.insert(receipt.value("key", ""));
    if (keys.size() != shard.at("receipts").size()) return "a worker counts twice in one shard";
  }
  if (!what.sums) {
    const auto output = from_base64(status.at("breakdown").at(0).value("output_base64", ""));
    return output == what.input_hash ? "" : "the output is not the hash of the input";
  }
  const auto sum = simulated_sum(what.input);
  if (status.at("total_sum") == sum) return {};
  return "the sum is " + as_text(status.at("total_sum")) + " instead of " + std::to_string(sum);
}

}  // namespace starling::actors
