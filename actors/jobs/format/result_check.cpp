#include "actors/jobs/format/result_check.hpp"

#include <set>

#include "actors/jobs/format/job_json.hpp"
#include "actors/jobs/format/signed_document.hpp"

namespace starling::actors {

std::string check_result(json_value result) {
  const auto holds = [](bool fine, const std::string& otherwise) {
    if (!fine) throw job_error(job_fault::invalid, otherwise);
  };
  const auto seal = verified_json("result", result["seal"]);
  result.erase("seal");
  holds(seal.at("hash") == sha256(as_text(result)), "it is not what the gateway has signed");
  const auto task = job_from(result.at("task"));
  const auto task_hash = sha256(as_text(result["task"]));
  const bool completed = result.at("status") == "completed";
  std::int64_t total = 0, items = 0;
  for (const auto& shard : result.at("breakdown")) {
    const auto which = "shard " + as_text(shard.at("shard")) + ": ";
    const bool fine = shard.at("status") == "ok";
    const auto output = from_base64(shard.value("output_base64", ""));
    std::set<std::string> signers;
    for (const auto& document : shard.at("receipts")) {
      const auto receipt = verified_json("receipt", document);
      holds(receipt.at("job") == result.at("id") && receipt.at("task_hash") == task_hash,
            which + "a receipt belongs to another job");
      for (const char* name : {"shard", "first", "items", "status"})
        holds(receipt.at(name) == shard.at(name), which + "a receipt differs in " + name);
      holds(!fine || receipt.at("output_hash") == sha256(output),
            which + "a receipt belongs to another output");
      signers.insert(receipt["signer"].get<std::string>());
    }
    holds(!fine || signers.size() > task.redundancy / 2, which + "too few members have signed");
    holds(!completed || (fine && shard.at("first") == items),
          which + "it has failed, or does not follow the one before");
    items += shard.at("items").get<std::uint32_t>();
    if (!fine || !task.sums) continue;
    holds(shard.at("sum") == sum_in(output), which + "its sum is not its output");
    total += sum_in(output);
  }
  holds(!completed || result.at("items") == items, "items are missing");
  holds(!task.sums || result.at("total_sum") == total, "total_sum is not the sum of the shards");
  return seal["signer"];
}

}  // namespace starling::actors
