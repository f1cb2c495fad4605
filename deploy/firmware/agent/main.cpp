#include "actors/edge/agent/agent_device.hpp"
#include "deploy/firmware/agent/log.hpp"

namespace starling {

namespace {

constexpr const messages::agent_profile& profile = messages::STARLING_PROFILE;
constexpr std::size_t parameters =
    STARLING_PARAMETERS > 0 ? STARLING_PARAMETERS : messages::agent_parameters_default;
using device_type = actors::agent_device<profile, parameters, false>;

actors::agent_memory<parameters> model_buffers;
std::optional<device_type> device;

/// The place for a sensor. Samples that are compiled in take turns, where they are more than it
/// holds.
void sense([[maybe_unused]] actors::agent& member) {
#ifdef STARLING_SAMPLES
#include STARLING_SAMPLES
  static std::size_t next = 0;
  for (auto n = std::min(sizeof samples, messages::agent_sample_bytes) / sizeof samples[0]; n > 0;
       --n) {
    member.observe(std::as_bytes(std::span(samples[next++ % std::size(samples)])));
  }
#endif
}

[[noreturn]] void halt(std::string_view why) {
  firmware::log_line{why};
  for (;;) board::take();  // until the watchdog lets it try again
}

}  // namespace

void board::run() {
  // Passes the profile's limits to the linker. The targets differ in how they print a constant.
  asm(".global ram_bytes_max, stack_bytes;"
#ifdef __riscv
      "ram_bytes_max = %0; stack_bytes = %1"
#else
      "ram_bytes_max = %c0; stack_bytes = %c1"
#endif
      :
      : "i"(profile.ram_bytes_max), "i"(profile.stack_bytes));
  feed_watchdog();
  firmware::log_line("starling " STARLING_VERSION ", ", profile.name, ", static RAM ",
                     static_ram_bytes(), " B, worst stack ", worst_stack_bytes(), " B, room for ",
                     parameters, " parameters");
  const auto& page = *static_cast<const messages::agent_identity*>(identity_page());
  const auto key = device_type::link_key_of(page);
  if (!key) halt("no keys for this profile: flash what `starling enroll` writes");
  messages::agent_nonce fresh;
  if (!entropy(fresh)) halt("the board has no entropy");
  device.emplace(*key, page.signing_seed, fresh, model_buffers);
  for (;;) {
    sense(device->member);
    for (const auto round = device->member.round(); round == device->member.round();) {
      const auto next = take();
      if (next) device->hear(*next, page.wired != 0, put);
      if (next.value_or(std::byte{0}) == std::byte{0}) feed_watchdog();  // idle, or a frame is done
    }
  }
}

}  // namespace starling
