#pragma once

#include <bit>
#include <cstdint>
#include <vector>

#include "messages/types/random.hpp"
#include "messages/vocabulary/round_messages.hpp"

// Letters of every kind with random contents, small and not.

namespace starling::messages::testing {

/// Each magnitude as likely as another.
inline std::uint64_t any_magnitude(random_source& random) {
  return random() >> random.below(64);
}

/// Any bits, float32 or float64.
inline tensor random_tensor(random_source& random, std::size_t size_max) {
  const bool wide = random.below(2) == 0;
  const std::size_t size = random.below(size_max + 1);
  tensor x = tensor::uninitialised(size, wide ? precision::float64 : precision::float32);
  if (size == 0) return x;
  if (wide) {
    for (double& v : x.mutate_doubles()) v = std::bit_cast<double>(random());
  } else {
    for (float& v : x.mutate()) v = std::bit_cast<float>(static_cast<std::uint32_t>(random()));
  }
  return x;
}

inline model_hash random_hash(random_source& random) {
  model_hash h;
  for (auto& b : h.value) b = static_cast<std::byte>(random());
  return h;
}

inline std::vector<std::uint8_t> random_state(random_source& random, std::size_t size_max) {
  std::vector<std::uint8_t> state(random.below(size_max + 1));
  for (auto& b : state) b = static_cast<std::uint8_t>(random());
  return state;
}

inline content random_packet(std::size_t kind, round_number round, random_source& random,
                             std::size_t size_max) {
  if (kind == 21)
    return stage_packet{.round = round,
                        .attempt = any_magnitude(random),
                        .number = random.uniform(),
                        .accuracy = random.uniform(),
                        .values = random_tensor(random, size_max)};
  if (kind == 22)
    return stage_status{.round = round, .checkpoints = {{round, any_magnitude(random)}}};
  if (kind == 23)
    return evaluation_order{round,
                            random(),
                            any_magnitude(random),
                            {any_magnitude(random)},
                            random_tensor(random, size_max)};
  if (kind == 24)
    return particle_status{
        .round = round,
        .start = random(),
        .numbers = {any_magnitude(random)},
        .results = {{evaluation_status::failed, {random.uniform()}, "why", 0.25}}};
  if (kind == 25)
    return search_status{.round = round,
                         .evaluations = any_magnitude(random),
                         .best_point = random_tensor(random, size_max),
                         .best_outputs = {0.5}};
  return program_packet{round, any_magnitude(random), any_magnitude(random),
                        shared_bytes(random_tensor(random, size_max).bytes())};
}

inline content random_content(random_source& random, std::size_t size_max) {
  const round_number round{any_magnitude(random)};
  switch (const auto kind = random.below(std::variant_size_v<content>)) {
    case 0:
      return heartbeat{round};
    case 1: {
      model_update u{round, {any_magnitude(random)}, {any_magnitude(random)}, {}, {}};
      u.score.bits = random();
      u.parameters = random_tensor(random, size_max);
      return u;
    }
    case 2:
      return start_round{round, random_tensor(random, size_max)};
    case 3:
      return request_update{round};
    case 4:
      return model_snapshot{round, random_tensor(random, size_max)};
    case 5:
      return candidacy{round, {any_magnitude(random)}, random_hash(random)};
    case 6:
      return vote{round, {any_magnitude(random)}, random_hash(random)};
    case 7:
      return commit{round, {any_magnitude(random)}, random_hash(random)};
    case 8: {
      pledge p{round, {any_magnitude(random)}, random_hash(random), {any_magnitude(random)}, {}};
      for (std::size_t i = random.below(20); i > 0; --i) {
        p.voted.emplace_back(random_hash(random), term_number{any_magnitude(random)});
      }
      return p;
    }
    case 9:
      return model_request{round, random_hash(random)};
    case 11: {
      range_list list{round, {any_magnitude(random)}, {}, 0.1, any_magnitude(random), {}};
      for (auto i = random.below(20); i > 0; --i)
        list.ranges.push_back({random_hash(random).value});
      return list;
    }
    case 12:
      return range_request{round, static_cast<std::uint32_t>(any_magnitude(random)),
                           static_cast<std::uint32_t>(any_magnitude(random))};
    case 13:
      return update_range{round, static_cast<std::uint32_t>(any_magnitude(random)),
                          random_tensor(random, size_max)};
    case 14:
      return shard_list{round, {any_magnitude(random)}, {},
                        0.1,   any_magnitude(random),   shared_bytes(random_hash(random).bytes())};
    case 15:
      return update_shard{round, static_cast<std::uint32_t>(any_magnitude(random)),
                          random_tensor(random, size_max)};
    case 16:
      return shard_result{round, static_cast<std::uint32_t>(any_magnitude(random)),
                          random_tensor(random, size_max)};
    case 17:
      return shard_result_hash{
          round, static_cast<std::uint32_t>(any_magnitude(random)), {random_hash(random).value}};
    case 18:
      return shard_request{round, static_cast<std::uint32_t>(any_magnitude(random)),
                           static_cast<shard_part>(random.below(enumerators(shard_part{})))};
    case 19:
      return bucket_packet{round, static_cast<std::uint8_t>(random()),
                           std::vector<std::uint8_t>(random.below(size_max + 1), 7),
                           random_tensor(random, size_max)};
    case 10:
      return hand_over{round, random_state(random, size_max)};
    default:
      return random_packet(kind, round, random, size_max);
  }
}

inline letter random_letter(random_source& random, std::size_t size_max) {
  const auto member = [&random] {
    return node_id{static_cast<std::uint32_t>(any_magnitude(random) >> 32U)};
  };
  return {member(), member(), random_content(random, size_max)};
}

}  // namespace starling::messages::testing
