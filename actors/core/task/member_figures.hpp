#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "optimizers/core/metrics/held_out_figures.hpp"

namespace starling::actors {

/// What a member's `examples` and `right` count.
enum class counted_unit : unsigned char { examples, tokens };

/// Of the figures of one host, which have a member.
counted_unit unit_of(const held_out_figures& own);

/// What a host tells the others of how its model does on the data that it held out.
std::vector<std::uint8_t> to_msgpack(const held_out_figures::member& own,
                                     counted_unit unit = counted_unit::examples);

/// Reads that; its name is not told. None where it is something else, or has another unit.
std::optional<held_out_figures::member> member_from_msgpack(
    std::span<const std::uint8_t> told, counted_unit unit = counted_unit::examples);

/// `own` with what other hosts have told, by their number, behind its own member.
std::shared_ptr<const held_out_figures> with_hosts(
    const held_out_figures& own, const std::map<std::size_t, std::vector<std::uint8_t>>& told,
    const std::vector<host_options>& hosts);

}  // namespace starling::actors
