#include "deploy/embedding/msgpack_adaptors.hpp"

#include <doctest/doctest.h>

#include <bit>
#include <limits>

#include "deploy/report/run_json.hpp"
#include "tests/deploy/embedding/small_training.hpp"

using namespace starling;

namespace {

template <class Message>
Message through_msgpack_c(const Message& message) {
  msgpack::sbuffer bytes;
  msgpack::pack(bytes, message);
  return msgpack::unpack(bytes.data(), bytes.size())->as<Message>();
}

}  // namespace

TEST_CASE("a public message keeps every bit of its real numbers") {
  using limits = std::numeric_limits<double>;
  for (const double x :
       {-0.0, 1.0, limits::infinity(), limits::denorm_min(), -limits::quiet_NaN()}) {
    const auto read = through_msgpack_c(
        fit_result{messages::tensor(std::span<const double>(&x, 1)), {{7}, {{"loss", x}}}});
    CHECK(read.measured.examples.value == 7);
    for (const double got : {read.parameters.doubles()[0], read.measured.metrics.at("loss")})
      CHECK(std::bit_cast<std::uint64_t>(got) == std::bit_cast<std::uint64_t>(x));
  }
}

TEST_CASE("a result is the same after it has been a message") {
  const auto result =
      small_training("topology.kind=mesh; adversaries.count=1; aggregation.byzantine=1").run();
  const auto read = through_msgpack_c(swarm_event::finished{result}).result;
  CHECK(deploy::to_json(read) == deploy::to_json(result));
  CHECK(read.model == result.model);
}

TEST_CASE("a public message is a map of named fields, and bad ones are rejected") {
  const auto bytes = encode_message(added_nodes{{3}, 9});
  using fields = std::map<std::string, int>;
  CHECK(msgpack::unpack(reinterpret_cast<const char*>(bytes.data()), bytes.size())->as<fields>() ==
        fields{{"first", 3}, {"round", 9}});
  const auto decoded = [](const auto& result_fields) {
    msgpack::sbuffer packed;
    msgpack::pack(packed, std::map{std::pair(std::string("result"), result_fields)});
    return decode_message<swarm_event::finished>(
        std::as_bytes(std::span(packed.data(), packed.size())));
  };
  CHECK(decoded(fields{{"loss", 2}, {"of_a_later_release", 1}}).value().result.loss == 2);
  CHECK(decoded(fields{{"stopped_by", 99}}).error() == messages::codec_refusal::unknown_kind);
  CHECK(decoded(fields{{"name", 1}}).error() == messages::codec_refusal::wrong_type);
  const std::map empty_rounds{std::pair(std::string("per_round"), std::vector<fields>(10'000))};
  CHECK(decoded(empty_rounds).error() == messages::codec_refusal::too_long);
}
