// Counts instructions under `qemu-system-arm -icount shift=0`, where each takes a nanosecond. Then
// it stops feeding the watchdog, whose reset ends the emulator.

#include "actors/edge/agent/agent.hpp"
#include "deploy/firmware/agent/log.hpp"
#include "deploy/firmware/bench/parts_driver.hpp"
#include "messages/types/random.hpp"

namespace starling {

namespace {

using messages::q20;

constexpr optimizers::small_mlp digits{64, 32, 10};
constexpr optimizers::small_mlp large{115, 124, 16};
static_assert(large.dimension() == 16'384);

std::array<float, large.dimension()> reals;
std::array<q20, large.dimension()> fixed;
std::array<q20, large.dimension()> change;
std::array<std::byte, 1 + large.inputs> sample;
alignas(4) std::array<std::byte, messages::agent_part_bytes_max> packed;
alignas(4) std::array<std::byte, messages::agent_block_bytes_max> block;

#ifdef __riscv
/// Logs the mean of 40 turns, as on Arm.
void count(std::string_view name, auto work) {
  std::size_t before = 0, after = 0;
  asm volatile("csrr %0, minstret" : "=r"(before)::"memory");
  for (int turn = 0; turn < 40; ++turn) work();
  asm volatile("csrr %0, minstret" : "=r"(after)::"memory");
  firmware::log_line(name, " ", (after - before) / 40);
}
#else
/// A tick of the timer is 40 instructions, so the ticks of 40 turns are the instructions of one.
void count(std::string_view name, auto work) {
  auto* timer = reinterpret_cast<volatile std::uint32_t*>(0x40000000);
  timer[2] = ~0U;
  timer[0] = 1;
  const std::uint32_t before = timer[1];
  for (int turn = 0; turn < 40; ++turn) work();
  firmware::log_line(name, " ", std::size_t{before - timer[1]});
}
#endif

void step_and_serialise() {
  large.descend(reals.data(), sample.data(), 0.001F);
  messages::add_difference(change, reals.data(), fixed.data());
  for (messages::change_packer packer(change, messages::change_coding::int8, change.size());
       !packer.done();) {
    encode_update({1, 96, 0, packer.pack(packed)}, block);
  }
}

}  // namespace

void board::run() {
  for (std::size_t i = 0; i < reals.size(); ++i) {
    fixed[i] = static_cast<q20>(messages::mix(i)) >> 14;
    reals[i] = messages::from_q20(fixed[i]);
  }
  for (std::size_t i = 1; i < sample.size(); ++i)
    sample[i] = static_cast<std::byte>(1 + messages::mix(i) % 32);
  messages::update_part update{1000, 96, messages::q20_one, std::span(packed).first(64)};
  std::size_t size = 0;
  count("encode", [&] { size = encode_update(update, block); });
  count("decode", [&] {
    if (!decode_update(std::span(block).first(size), update)) reset();
  });
  count("inference_f32", [] { digits.predict(reals.data(), sample.data()); });
  count("inference_fixed", [] { digits.predict(fixed.data(), sample.data()); });
  count("step_f32", [] { digits.descend(reals.data(), sample.data(), 0.001F); });
  count("step_fixed", [] { digits.descend<q20>(fixed.data(), sample.data(), 1000); });
  count("step_and_serialise_16384", step_and_serialise);
  feed_watchdog();
  for (;;) take();
}

}  // namespace starling
