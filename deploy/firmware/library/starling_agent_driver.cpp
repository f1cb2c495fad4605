#include <cstring>

#include "actors/edge/agent/agent_store.hpp"
#include "deploy/firmware/library/package/src/starling_agent.h"
#include "deploy/firmware/library/package/src/starling_agent_config.h"

namespace {

using namespace starling;
using device_type =
    actors::agent_device<messages::STARLING_AGENT_PROFILE, STARLING_AGENT_PARAMETERS>;
using sample_buffer = std::array<std::byte, 1 + messages::agent_width_max>;
static_assert(sizeof(messages::agent_nonce) == STARLING_AGENT_ENTROPY_BYTES);

actors::agent_memory<STARLING_AGENT_PARAMETERS> model_buffers;
std::optional<device_type> device;
starling_agent_writer writer = nullptr;  ///< Or the sender, which has the same type.
enum class medium : unsigned char { line, radio } started_on = medium::line;
bool accepts_streamed_samples = false;

/// Writes the inputs after the label's byte; returns false if they are out of range.
bool quantize(const float* inputs, std::size_t count, sample_buffer& sample) {
  if (inputs == nullptr || count == 0 || count > messages::agent_width_max) return false;
  for (std::size_t i = 0; i < count; ++i) {
    const float level = inputs[i] * optimizers::sample_unit;
    if (!(level >= -128 && level <= 128)) return false;  // also rejects NaN
    const int rounded = static_cast<int>(level + (level < 0 ? -0.5F : 0.5F));
    sample[1 + i] = static_cast<std::byte>(std::min(rounded, 127));
  }
  return true;
}

struct board_storage {
  starling_agent_storage calls;

  [[nodiscard]] bool read(unsigned slot, std::size_t offset, std::span<std::byte> bytes) const {
    return calls.read(slot, offset, reinterpret_cast<std::uint8_t*>(bytes.data()), bytes.size());
  }
  [[nodiscard]] bool write(unsigned slot, std::size_t offset,
                           std::span<const std::byte> bytes) const {
    return calls.write(slot, offset, reinterpret_cast<const std::uint8_t*>(bytes.data()),
                       bytes.size());
  }
};

/// None unless the agent has started, and the storage is complete.
std::optional<actors::agent_store<board_storage>> store_in(const starling_agent_storage* storage) {
  if (!device || storage == nullptr || storage->read == nullptr || storage->write == nullptr)
    return std::nullopt;
  return actors::agent_store<board_storage>({*storage}, device->address());
}

const char* start(const uint8_t* identity, size_t identity_size, const uint8_t* entropy,
                  starling_agent_writer write, medium on) {
  device.reset();
  if (identity == nullptr || entropy == nullptr || write == nullptr)
    return "identity, entropy and write must not be null";
  messages::agent_identity page;
  if (identity_size < sizeof page)
    return "the identity is too short: use the file that `starling enroll` writes";
  std::memcpy(&page, identity, sizeof page);
  const auto key = device_type::link_key_of(page);
  if (!key) return "no keys for this profile: run `starling enroll` with the profile of this build";
  messages::agent_nonce nonce;
  std::memcpy(nonce.data(), entropy, nonce.size());
  if (nonce == messages::agent_nonce{})
    return "the entropy is all zeros: use a random number generator";
  writer = write;
  started_on = on;
  accepts_streamed_samples = page.wired != 0;
  device.emplace(*key, page.signing_seed, nonce, model_buffers);
  return nullptr;
}

}  // namespace

const char* starling_agent_start(const uint8_t* identity, size_t identity_size,
                                 const uint8_t entropy[STARLING_AGENT_ENTROPY_BYTES],
                                 starling_agent_writer write) {
  return start(identity, identity_size, entropy, write, medium::line);
}

const char* starling_agent_start_radio(const uint8_t* identity, size_t identity_size,
                                       const uint8_t entropy[STARLING_AGENT_ENTROPY_BYTES],
                                       starling_agent_sender send) {
  return start(identity, identity_size, entropy, send, medium::radio);
}

bool starling_agent_receive_packet(const uint8_t* packet, size_t size) {
  if (!device || started_on != medium::radio || packet == nullptr) return false;
  device->hear_packet(std::as_bytes(std::span(packet, size)), true,
                      [](std::span<const std::byte> reply) {
                        writer(reinterpret_cast<const std::uint8_t*>(reply.data()), reply.size());
                      });
  return true;
}

bool starling_agent_receive(const uint8_t* bytes, size_t size) {
  if (!device || started_on != medium::line) return false;
  std::array<std::uint8_t, 64> output;
  std::size_t pending = 0;
  const auto put = [&](std::byte next) {
    output[pending++] = std::to_integer<std::uint8_t>(next);
    if (pending < output.size()) return;
    writer(output.data(), pending);
    pending = 0;
  };
  for (const std::byte next : std::as_bytes(std::span(bytes, size)))
    device->hear(next, accepts_streamed_samples, put);
  if (pending > 0) writer(output.data(), pending);
  return true;
}

bool starling_agent_observe(const float* inputs, size_t count, int label) {
  if (!device || label < 0 || label >= int{messages::agent_classes_max}) return false;
  sample_buffer sample{static_cast<std::byte>(label)};
  if (!quantize(inputs, count, sample)) return false;
  device->member.observe(std::span(sample).first(1 + count));
  return true;
}

int starling_agent_predict(const float* inputs, size_t count) {
  sample_buffer sample{};
  if (!device || !quantize(inputs, count, sample)) return -1;
  const auto label = device->member.predict(std::span(sample).first(1 + count));
  return label ? static_cast<int>(*label) : -1;
}

uint32_t starling_agent_round() {
  return device ? device->member.round() : 0;
}

uint32_t starling_agent_models_received() {
  return device ? device->member.models_received() : 0;
}

bool starling_agent_save(const starling_agent_storage* storage) {
  auto store = store_in(storage);
  return store && device && store->save_model(device->member);
}

bool starling_agent_suspend(const starling_agent_storage* storage) {
  auto store = store_in(storage);
  if (!store || !device) return false;
  const auto& member = device->member;
  if (!member.whole_model().empty()) {
    if (!store->save_model(member)) return false;
    if (device->has_session() && member.is_at_rest() &&
        !store->save_session(device->suspend(), member))
      return false;
  }
  device.reset();
  return true;
}

bool starling_agent_restore(const starling_agent_storage* storage) {
  auto store = store_in(storage);
  if (!store || !device || device->has_session() || !device->member.whole_model().empty() ||
      !store->restore_model(device->member))
    return false;
  if (const auto session = store->take_session(device->member)) device->resume(*session);
  return true;
}
