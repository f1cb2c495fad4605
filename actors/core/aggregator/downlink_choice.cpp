#include "actors/core/aggregator/downlink_choice.hpp"

#include <algorithm>
#include <utility>

#include "messages/compression/compress.hpp"
#include "optimizers/core/federated/model_changes.hpp"

namespace starling::actors {

namespace {

/// How often the model changes, on average, between two rounds of one leaf.
double changes_between_calls(const swarm_options& options) {
  const auto& rounds = options.rounds;
  if (rounds.mode != round_mode::asynchronous) return 1 / rounds.sample;
  return std::max(1.0, static_cast<double>(options.nodes) / static_cast<double>(rounds.buffer));
}

std::optional<messages::compression_chain> automatic_downlink(const swarm_options& options,
                                                              std::size_t dimension) {
  if (options.exchange.compression == "none") return std::nullopt;
  auto chain = messages::parse_chain(options.exchange.compression);
  if (!chain || hosts_compress_lossily(options)) return std::nullopt;
  chain->delta = false;
  if (!chain->lossy()) return std::nullopt;
  if (chain->sparse != messages::sparsifier::none) chain->kept *= downlink_density;
  if (chain->kept >= 1) chain->sparse = messages::sparsifier::none;
  const auto part = dimension / std::max<std::size_t>(1, options.exchange.fragments);
  const double changes = changes_between_calls(options);
  const bool pays = changes <= optimizers::model_changes_max &&
                    changes * static_cast<double>(messages::compressed_size_max(*chain, part)) <
                        static_cast<double>(part * sizeof(float));
  return pays ? std::optional(*chain) : std::nullopt;
}

}  // namespace

messages::result<std::optional<messages::compression_chain>, std::string> choose_downlink(
    const swarm_options& options, std::size_t dimension) {
  const auto& text = options.exchange.compression_down;
  if (text == "none") return std::optional<messages::compression_chain>();
  if (text == "auto") return automatic_downlink(options, dimension);
  auto chain = messages::parse_chain(text);
  if (!chain) return messages::failure{std::move(chain).error() + ", or auto"};
  chain->delta = false;  // a change is one
  return std::optional(*chain);
}

bool hosts_compress_lossily(const swarm_options& options) {
  if (options.hosts.compression == "none") return false;
  const auto chain = messages::parse_chain(options.hosts.compression);
  return !chain || chain->lossy();  // "auto" is no chain
}

}  // namespace starling::actors
