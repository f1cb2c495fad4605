#include <cstdint>
#include <span>

#include "actors/split/pipeline_pass.hpp"
#include "messages/codec/decode.hpp"
#include "tests/fuzz/require.hpp"
#include "tests/support/counting_stage.hpp"

using namespace starling;

/// Whatever packets arrive, a stage's model gets only finite values of the right size.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto packets =
      messages::decode<std::vector<messages::stage_packet>>(std::as_bytes(std::span(data, size)));
  for (std::size_t role = 0; packets && role < 4; ++role) {
    support::counting_stage model;
    const auto batches = [left = 2]() mutable {
      return std::vector<std::uint32_t>(left-- > 0 ? 2 : 0);
    };
    actors::pipeline_pass pass({.part = role % 2,
                                .evaluates = role >= 2,
                                .activations = 2,
                                .micro_batches = 2,
                                .clip = 1,
                                .next_batch = batches},
                               model);
    std::vector<messages::stage_packet> sent;
    for (const auto& packet : *packets) {
      pass.take(packet);
      while (pass.work(sent)) require(!model.got_bad_values);
    }
  }
  return 0;
}
