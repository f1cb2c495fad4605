#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace starling::actors {

/// The topic of the postings that carry a `host_report`.
inline constexpr std::string_view healing_topic = "starling/healing/1";

/// All that a host says about its place in the swarm; each replaces the one before. The lists hold
/// numbers of hosts, ascending. See docs/protocols/healing.md.
struct host_report {
  bool stopping = false;                     ///< It is about to leave, and expects to be back.
  std::vector<std::uint32_t> unreachable{};  ///< With sparse links: the neighbours that it lacks.
  std::vector<std::uint32_t> awaited{};      ///< It closes no round until some of these are back.
  std::vector<std::uint32_t> moved{};        ///< The root has taken over their aggregators.
  std::string stored_list{};                 ///< The `label_of` a newer list that it has stored.
  bool ran_earlier_list = false;  ///< It knows of a run under an earlier list, and of none since.

  bool operator==(const host_report&) const = default;
  static constexpr auto name = "host_report";
  static constexpr auto fields(auto& self) {
    return std::tie(self.stopping, self.unreachable, self.awaited, self.moved, self.stored_list,
                    self.ran_earlier_list);
  }
};

[[nodiscard]] std::vector<std::uint8_t> encode_host_report(const host_report& report);

/// None where the bytes are no report of a swarm with so many hosts.
[[nodiscard]] std::optional<host_report> decode_host_report(std::span<const std::uint8_t> bytes,
                                                            std::size_t hosts);

}  // namespace starling::actors
