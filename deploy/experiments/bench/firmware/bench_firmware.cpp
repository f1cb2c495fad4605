#include <fstream>
#include <sstream>

#include <poll.h>

#include "actors/system/child_driver.hpp"
#include "deploy/experiments/bench/bench.hpp"
#include "deploy/gateway/emulator_driver.hpp"
#include "transports/framing/cobs.hpp"

namespace starling::deploy {

namespace {

/// The lines that an image logs until its watchdog resets it.
std::string counted_by(const std::filesystem::path& image) {
  auto command = emulator_command(image);
  command.insert(command.end(), {"-no-reboot", "-icount", "shift=0,sleep=off"});
  const auto started = actors::child::start(command, actors::child::lifetime::starting_thread);
  if (!started) throw std::runtime_error(started.error());
  transports::cobs_reader<256> frames;
  std::string lines;
  for (auto& qemu = **started; qemu.out() >= 0;) {
    pollfd said{qemu.out(), POLLIN, 0};
    if (::poll(&said, 1, 120'000) == 0) throw std::runtime_error(image.string() + " does not end");
    for (const char c : qemu.read_out()) {
      if (frames.take(static_cast<std::byte>(c)))
        lines.append(reinterpret_cast<const char*>(frames.payload().data()),
                     frames.payload().size()) += '\n';
    }
  }
  if (lines.empty())
    throw std::runtime_error(image.string() + " does not run: " + (*started)->read_err());
  return lines;
}

void measure_board(const firmware_case& c, const std::string& board, bench_sink& out) {
  const bool mps2 = board.starts_with("mps2");
  std::string figure;
  double value = 0;
  const auto row_of = [&](const char* image, const char* unit) {
    return measurement{
        "firmware",
        {{"board", json_text(board)}, {"image", json_text(image)}, {"figure", json_text(figure)}},
        unit,
        {value},
        "",
        0};
  };
  std::vector images{"embedded_min", "embedded_alloc"};
  if (mps2) images.insert(images.begin(), {"codec", "link"});
  for (const char* image : images) {
    std::ifstream sizes(find_image(c.images, board, image, "--images").replace_extension("txt"));
    while (sizes >> figure >> value)
      out.add(row_of(image, figure.ends_with("symbols") ? "symbols" : "bytes"));
  }
  if (board.starts_with("stm32")) return;  // the MPS2 boards have the same processors
  std::istringstream counts(counted_by(find_image(c.images, board, "bench", "--images")));
  while (counts >> figure >> value) {
    auto row = row_of("bench", "instructions");
    if (mps2) {
      row.limit_what = "computed, not timed: µs at 480 MHz and one a cycle";
      row.limit_value = value / 480;
    }
    out.add(row);
  }
}

}  // namespace

void bench_firmware(const firmware_case& c, bench_sink& out) {
  const auto folder =
      find_image(c.images, "mps2-an500", "bench", "--images").parent_path().parent_path();
  std::vector<bench_step> steps;
  for (const std::string board :
       {"mps2-an500", "mps2-an386", "mps2-an385", "stm32f405", "stm32h743", "rv32imc"}) {
    if (board.starts_with("mps2") || exists(folder / board))  // only the MPS2 boards are required
      steps.push_back({board, [&, board] { measure_board(c, board, out); }});
  }
  out.run(steps);
}

}  // namespace starling::deploy
