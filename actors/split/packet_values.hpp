#pragma once

#include "messages/compression/chain.hpp"
#include "messages/vocabulary/stage_messages.hpp"

namespace starling::actors {

/// The most numbers in one packet: 64 MiB.
inline constexpr std::size_t packet_values_max = std::size_t{1} << 24U;

/// Values that cannot be compressed go as they are.
void put_values(messages::stage_packet& into, messages::tensor values,
                const messages::compression_chain& chain);

/// Empty unless the packet holds exactly `count` finite numbers. Allocates no more than those.
messages::tensor values_of(const messages::stage_packet& packet, std::size_t count);

}  // namespace starling::actors
