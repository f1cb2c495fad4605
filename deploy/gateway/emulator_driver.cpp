#include "deploy/gateway/emulator_driver.hpp"

#include <fstream>

#include <poll.h>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/system/child_driver.hpp"
#include "actors/system/passing_folder_driver.hpp"
#include "transports/framing/cobs.hpp"

namespace starling::deploy {

namespace {

/// How QEMU runs the images of one board.
struct qemu_machine {
  std::vector<std::string> command;
  std::string identity_address;  ///< `identity_start` in the board's linker script.
};

/// A board that is not listed is an Arm machine of the same name, with the MPS2's memory map.
qemu_machine machine_for(const std::filesystem::path& image) {
  const std::string board = image.parent_path().filename();
  if (board == "stm32f405") return {{"qemu-system-arm", "-M", "netduinoplus2"}, "0x080e0000"};
  if (board == "rv32imc") {
    // This processor has only the extensions I, M and C, so any other instruction faults.
    return {{"qemu-system-riscv32", "-M", "virt", "-cpu", "lowrisc-ibex", "-bios", "none"},
            "0x80100000"};
  }
  if (board == "stm32h743") {
    throw invalid_swarm("radio.agents",
                        "QEMU cannot emulate an stm32h743; qemu:mps2-an500 has the same processor");
  }
  return {{"qemu-system-arm", "-M", board}, "0x100000"};
}

class emulated_board final : public transports::byte_pipe {
 public:
  emulated_board(const std::filesystem::path& image, const messages::agent_identity& page)
      : command_(emulator_command(image)) {
    if (folder_.path().empty())
      throw std::runtime_error("there is no temporary folder for an agent's keys");
    const auto file = folder_.path() / "identity.bin";
    std::ofstream(file, std::ios::binary).write(reinterpret_cast<const char*>(&page), sizeof page);
    command_.insert(
        command_.end(),
        {"-device", "loader,addr=" + machine_for(image).identity_address + ",force-raw=on,file="});
    for (const char c : file.string()) command_.back().append(c == ',' ? 2 : 1, c);
    write_cobs_frame(transports::line_port::echo, {},
                     [this](std::byte b) { echo_ += static_cast<char>(b); });
    power(true);
  }

  void write(std::span<const std::byte> bytes) override {
    if (qemu_) qemu_->send({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
  }
  /// A board that has been killed, or hangs, starts again.
  std::vector<std::byte> read() override {
    if (qemu_ && !work_off()) power(true);
    const auto said = std::exchange(said_, {});
    const auto bytes = std::as_bytes(std::span(said));
    return {bytes.begin(), bytes.end()};
  }
  void power(bool on) override {
    qemu_.reset();
    if (!on) return;
    auto started = actors::child::start(command_, actors::child::lifetime::starting_thread);
    if (!started) throw std::runtime_error(started.error());
    qemu_ = *std::move(started);
    // Bytes that come before the UART is on would wait in the emulator.
    if (!hear_until(std::string(1, '\0')) || !work_off()) {
      throw std::runtime_error("an agent does not boot in " + command_.front() + ": " +
                               qemu_->read_err());
    }
  }

 private:
  bool work_off() {
    qemu_->send(echo_);
    return hear_until(echo_);
  }
  bool hear_until(const std::string& last) {
    constexpr int silence_milliseconds_max = 30'000;
    for (const auto before = said_.size(); said_.find(last, before) == std::string::npos;
         said_ += qemu_->read_out()) {
      if (qemu_->out() < 0 || qemu_->ended() || said_.size() - before > queue_bytes_max)
        return false;
      qemu_->flush();
      pollfd ends[] = {{qemu_->out(), POLLIN, 0},
                       {qemu_->has_unsent() ? qemu_->in() : -1, POLLOUT, 0}};
      if (::poll(ends, 2, silence_milliseconds_max) == 0) return false;
    }
    return true;
  }

  actors::passing_folder folder_;
  std::vector<std::string> command_;
  std::unique_ptr<actors::child> qemu_;
  std::string echo_;
  std::string said_;
};

}  // namespace

std::filesystem::path find_image(std::filesystem::path folder, const std::string& board,
                                 std::string_view name, const char* key) {
  std::error_code none;
  if (folder.empty()) {
    folder = (std::filesystem::read_symlink("/proc/self/exe", none) / "../../../firmware")
                 .lexically_normal();
    if (!exists(folder, none)) folder = "build/firmware";
  }
  auto image = folder / board / (std::string(name) + ".elf");
  if (exists(image, none)) return image;
  throw invalid_swarm(key,
                      "there is no image " + image.string() +
                          "; deploy/firmware/build.sh in a clone of Starling builds those of "
                          "stm32f405, stm32h743, rv32imc, mps2-an500, mps2-an386 and mps2-an385");
}

std::vector<std::string> emulator_command(const std::filesystem::path& image) {
  auto command = machine_for(image).command;
  command.insert(command.end(), {"-kernel", image, "-nodefaults", "-display", "none", "-serial",
                                 "stdio", "-semihosting"});
  return command;
}

std::unique_ptr<transports::byte_pipe> emulate_board(const std::filesystem::path& image,
                                                     const messages::agent_identity& page) {
  return std::make_unique<emulated_board>(image, page);
}

}  // namespace starling::deploy
