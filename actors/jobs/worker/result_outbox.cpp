#include "actors/jobs/worker/result_outbox.hpp"

#include <algorithm>
#include <utility>

#include "actors/jobs/format/json_text.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::actors {

namespace {

std::string receipt_statement_of(const computed_shard& shard, const std::string& output_hash,
                                 messages::wall_time time) {
  const auto& result = shard.outcome.result;
  json_value receipt;
  receipt["type"] = "starling receipt";
  receipt["job"] = shard.id.job;
  receipt["shard"] = shard.id.shard;
  receipt["first"] = shard.id.first;
  receipt["items"] = shard.id.items;
  receipt["task_hash"] = shard.task_hash;
  receipt["input_hash"] =
      shard.input.is_inline() ? sha256(text_of(shard.input.bytes)) : shard.input.hash;
  receipt["output_hash"] = output_hash;
  receipt["status"] = task_status_names.at(static_cast<std::size_t>(result.status));
  receipt["time"] = std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()).count();
  receipt["instructions"] = result.instructions;
  receipt["peak_memory_bytes"] = result.peak_memory_bytes;
  receipt["engine"] = shard.outcome.engine;
  return as_text(receipt);
}

}  // namespace

void result_outbox::add(computed_shard shard, messages::wall_time time, worker_effects& out) {
  if (shard.outcome.result.output.size() > messages::job_output_bytes_max) {
    shard.outcome.result = {task_status::invalid, "the shard's output exceeds 4 MiB"};
    shard.outcome.files.clear();
  }
  const auto& output = shard.outcome.result.output;
  const auto output_hash = sha256(output);
  kept_result kept{{.id = shard.id,
                    .statement = receipt_statement_of(shard, output_hash, time),
                    .key = identity_->signing().public_key(),
                    .output = {.size = output.size()}}};
  kept.result.signed_as = identity_->signing().sign(messages::bytes_of(kept.result.statement));
  messages::shared_bytes bytes(messages::bytes_of(output));
  if (output.size() <= messages::job_inline_bytes_max) {
    kept.result.output.bytes = std::move(bytes);
  } else {
    kept.result.output.hash = output_hash;
    shard.outcome.files[output_hash] = std::move(bytes);
  }
  for (auto& [hash, content] : shard.outcome.files) {
    const auto id = messages::octets_from_hex<messages::content_id>(hash);
    if (!id) continue;
    kept.pinned.push_back(*id);
    out.emplace_back(put_content{*id, std::move(content), true});
  }
  unsent_.push_back(shard.id);
  kept_.emplace(std::move(shard.id), std::move(kept));
}

void result_outbox::release(const messages::shard_id& id, worker_effects& out) {
  const auto kept = kept_.find(id);
  if (kept == kept_.end()) return;
  for (const auto& content : kept->second.pinned) out.emplace_back(unpin_content{content});
  std::erase(unsent_, id);
  kept_.erase(kept);
}

void result_outbox::repeat(const messages::shard_id& id) {
  if (holds(id) && std::ranges::find(unsent_, id) == unsent_.end()) unsent_.push_back(id);
}

messages::shard_results result_outbox::take_unsent() {
  messages::shard_results batch;
  for (const auto& id : unsent_) batch.results.push_back(kept_.at(id).result);
  unsent_.clear();
  return batch;
}

void result_outbox::list(std::vector<messages::held_shard>& into) const {
  for (const auto& kept : kept_) into.push_back({kept.first, messages::shard_progress::finished});
}

}  // namespace starling::actors
