#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "actors/knowledge/gun/gun_router.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::knowledge;

/// Any frame writes only valid fields below the prefix, and is answered only with valid frames.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view frame(reinterpret_cast<const char*>(data), size);  // NOLINT
  std::vector<field_entry> written;
  const auto fields = [&](const std::string& node) {
    auto found = written;
    std::erase_if(found, [&](const field_entry& entry) { return entry.node != node; });
    return found;
  };
  const auto write = [&](const std::vector<field_entry>& entries) {
    for (const auto& entry : entries) {
      require(!check(entry) && is_below(entry.node, "app"));
      written.push_back(entry);
    }
    return status{};
  };
  const auto send = [](gun_client_id /*to*/, std::string_view answer) {
    if (answer.size() > gun_frame_bytes_max) return;  // Escapes can make a text six times as long.
    const auto read = parse_gun_frame(answer);
    require(read && read->size() == 1 && read->front().error.empty());
  };
  gun_router router({"app", "r", {fields, write}, send});
  const gun_router::wall_time now(std::chrono::seconds(1));
  router.receive(1, frame, now);
  router.advance(now + gun_future_max);
  require(!router.next_deadline());
  for (const auto& entry : written) router.changed(entry);
  return 0;
}
