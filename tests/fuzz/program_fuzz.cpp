#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "actors/program/part/install.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/programs/compiler/compiler.hpp"
#include "optimizers/programs/recorder/operators.hpp"
#include "tests/fuzz/require.hpp"

namespace {

using namespace starling;
using namespace starling::programs;

/// Installs every part on one peer, with small limits.
messages::result<part, install_error> install_alone(std::string_view file) {
  install_settings settings{*optimizers::column_table::from_columns(
      "north", {{"x", {1, 2, 3, 4, 5}}, {"y", {0, 1, 0, 1, 1}}})};
  settings.policy = site_policy::permissive();
  settings.policy.smallest_cell = 2;
  settings.policy.memory_bytes_max = 1e7;
  settings.policy.operations_max = 1e7;
  settings.policy.duration_max = std::chrono::minutes(1);
  return install({0}, {{0}, {{"north", {0}}}}, file, settings);
}

void run_to_end(part& running) {
  messages::time_point now{};
  for (auto effects = running.poll(now); !effects.finished && !effects.failure;
       effects = running.poll(now)) {
    require(effects.nodes <= part::poll_nodes_max && running.next_deadline().has_value());
    now = std::max(now + std::chrono::milliseconds(100), *running.next_deadline());
  }
  for (const auto& entry : running.disclosures()) {
    if (!entry.second.protocols.empty()) return;
  }
  require(static_cast<double>(running.counters().numbers_sent) <= running.numbers_max());
}

std::string fixed_program() {
  const module powers("powers", [](graph& g) {
    const auto x = g.data("table").column("x");
    g.output("s", g.repeat(3, g.scalar(1),
                           [&](const value& s) { return g.sum("s", total(x * g.broadcast(s))); }));
  });
  return *compiler().bind(role::data, "table", "csv_table").compile(powers.build());
}

}  // namespace

/// As a file, any bytes are rejected, or run to an end within their disclosure. As a message or as
/// the contents of a snapshot, they are rejected, or the part that takes them comes to an end.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (auto made = install_alone({reinterpret_cast<const char*>(data), size})) run_to_end(*made);

  static const auto file = fixed_program();
  const auto bytes = std::as_bytes(std::span(data, size));
  if (const auto message = decode_message(bytes)) {
    require(std::ranges::equal(encode_message(*message), bytes));
    auto receiver = install_alone(file);
    receiver->receive(*message);
    run_to_end(*receiver);
  }

  // The header and the checksum are made right, so that the contents are read.
  constexpr std::size_t header_bytes = 80;
  if (size < header_bytes || data[0] != 'S') return 0;
  auto restored = install_alone(file);
  auto snapshot = *restored->snapshot();
  snapshot.resize(header_bytes);
  snapshot.insert(snapshot.end(), bytes.begin() + header_bytes, bytes.end());
  messages::content_hash hash;
  hash.add(std::span<const std::byte>(snapshot));
  for (const auto byte : hash.digest()) snapshot.push_back(byte);
  if (restored->restore(snapshot)) return 0;
  for (int i = 0; i < 10; ++i) (void)restored->poll({});
  return 0;
}
