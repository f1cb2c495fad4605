#include "deploy/experiments/bench/masking/bench_masking.hpp"

#include <cmath>
#include <cstdint>
#include <string>
#include <utility>

#include "aggregation/secure/fixed_point_scale.hpp"
#include "aggregation/secure/secure_combiner.hpp"
#include "aggregation/secure/secure_member.hpp"
#include "messages/security/stream/key_stream.hpp"

namespace starling::deploy {

namespace {

/// Runs the first two steps of a secure sum, and returns a member that lacks only its input.
aggregation::secure_member member_with_shares(const masking_case& c,
                                              const messages::signing_pair& signer) {
  const std::size_t size = c.neighbours + 1;
  aggregation::secure_session session;
  session.round = {1};
  session.terms = {size, size, 0};
  session.dimension = c.elements;
  session.members.assign(size, messages::peer_id_of(signer.public_key()));
  aggregation::secure_combiner leader(session, aggregation::combiner_role::leader);
  std::vector<aggregation::secure_member> members;
  std::vector<aggregation::combiner_packet> requests;
  for (aggregation::member_index i = 0; i < size; ++i) {
    messages::key_material entropy;
    entropy.mutate()[0] = static_cast<std::byte>(i);
    members.push_back(aggregation::secure_member::begin(session, i, signer, entropy, {}).value());
    requests = leader.receive(i, members.back().sent().back().packet).value();
  }
  for (const auto& [to, key_list] : std::exchange(requests, {})) {
    static_cast<void>(members[to].receive(key_list));
    requests = leader.receive(to, members[to].sent().back().packet).value();
  }
  static_cast<void>(members.front().receive(requests.front().packet));
  return std::move(members.front());
}

double key_streams_milliseconds(const masking_case& c) {
  std::vector<std::uint32_t> block(4096);
  const double before = thread_cpu_seconds();
  for (std::size_t mask = 0; mask <= c.neighbours; ++mask) {
    messages::key_stream stream(messages::stream_key{}, mask);
    for (std::size_t done = 0; done < c.elements; done += block.size()) stream.fill(block);
  }
  return (thread_cpu_seconds() - before) * 1e3;
}

}  // namespace

std::vector<measurement> bench_masking(const masking_case& c) {
  const messages::signing_pair signer{messages::signing_seed{}};
  const auto scale = aggregation::fixed_point_scale::for_sum(c.neighbours + 1, 8).value();
  std::vector<float> update(c.elements);
  for (std::size_t i = 0; i < update.size(); ++i) update[i] = std::sin(static_cast<float>(i));
  measurement time{
      "masking",
      {{"elements", std::to_string(c.elements)}, {"neighbours", std::to_string(c.neighbours)}},
      "CPU ms to quantise and mask",
      {},
      "the key streams alone",
      0};
  measurement size{"masking", time.parameters, "bytes per number", {}, "computed: float32", 4};
  std::vector<double> streams;
  for (std::size_t i = 0; i < c.repetitions; ++i) {
    streams.push_back(key_streams_milliseconds(c));
    auto member = member_with_shares(c, signer);
    const double before = thread_cpu_seconds();
    std::vector<std::int32_t> integers(c.elements);
    scale.quantise(update, integers);
    const auto masked = member.contribute(integers).value().packet;
    time.values.push_back((thread_cpu_seconds() - before) * 1e3);
    size.values.push_back(static_cast<double>(masked.control.size() + masked.words.size()) /
                          static_cast<double>(c.elements));
  }
  time.limit_value = median(streams);
  return {time, size};
}

}  // namespace starling::deploy
