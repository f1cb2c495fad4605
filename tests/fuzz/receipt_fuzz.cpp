// Any bytes as a receipt and as a pointer that a worker has signed, and as a command's output.

#include "actors/jobs/dispatcher/receipts.hpp"
#include "actors/jobs/format/signed_document.hpp"
#include "actors/jobs/store/pointer_table.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "tests/fuzz/require.hpp"

namespace {

/// The only way to reject is a job_error that blames the sender.
void accepted_or_rejected(const auto& read) {
  try {
    read();
  } catch (const starling::actors::job_error& error) {
    require(error.fault != starling::actors::job_fault::failed);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling;
  using namespace starling::actors;
  static const auto worker = identity_from(entropy_from_seed(1));
  const std::string text(data, data + size);
  const messages::job_shard_result result{{"job", 0, 0, 1},
                                          text,
                                          worker->signing().public_key(),
                                          worker->signing().sign(std::as_bytes(std::span(text)))};
  const json_value document{{"statement", text},
                            {"key", messages::to_hex(result.key.bytes())},
                            {"signature", messages::to_hex(result.signed_as.bytes())}};
  std::string stored;
  accepted_or_rejected([&] { stored = verified_result(result).answer.receipt; });
  // What is stored must verify again when a client checks the job.
  if (!stored.empty()) require(verified_json("receipt", parse_object(stored)).at("job") == "job");
  accepted_or_rejected([&] { verified_json("receipt", document); });
  accepted_or_rejected([&] { verified_pointer(document); });
  accepted_or_rejected([&] { files_in_output(text); });
  return 0;
}
