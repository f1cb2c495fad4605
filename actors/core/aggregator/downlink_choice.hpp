#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "actors/core/plan/swarm_options.hpp"
#include "messages/compression/chain.hpp"
#include "messages/types/result.hpp"

namespace starling::actors {

/// With `auto`, a change of the model keeps so many times the fraction that an update keeps: it
/// combines updates that have kept different parameters.
inline constexpr double downlink_density = 4;

/// The chain that `exchange.compression_down` stands for, for a model of `dimension` parameters;
/// none: the root sends whole models.
///
/// `auto` is none unless `exchange.compression` is set. It is also none if `hosts.compression` is
/// lossy, or if the changes that a leaf misses between two of its rounds are, on average, no
/// smaller than the model.
///
/// Errors: a sentence, if the key holds no chain.
[[nodiscard]] messages::result<std::optional<messages::compression_chain>, std::string>
choose_downlink(const swarm_options& options, std::size_t dimension);

/// Whether `hosts.compression` may change the bits of a model on its way.
[[nodiscard]] bool hosts_compress_lossily(const swarm_options& options);

}  // namespace starling::actors
