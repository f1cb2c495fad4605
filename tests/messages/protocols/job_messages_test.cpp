#include "messages/protocols/job_messages.hpp"

#include <doctest/doctest.h>

#include <limits>

#include "messages/codec/encode.hpp"

using namespace starling::messages;

namespace {

shard_data inline_data(const std::string& text) {
  return {text.size(), shared_bytes(std::as_bytes(std::span(text)))};
}

const shard_id some_shard{"j", 1, 2, 3};

worker_status some_status() {
  return {"i", 7, 4, {"w", 0.5, 2, 1, {"gpu"}}, {{some_shard, shard_progress::started}}};
}

bool is_accepted(const worker_message& message) {
  return static_cast<bool>(decode_worker_message(*encode(message)));
}

bool is_accepted(const shard_assignment& assignment) {
  return static_cast<bool>(
      decode_dispatcher_message(*encode(dispatcher_message{.assignments = {assignment}})));
}

}  // namespace

TEST_CASE("job messages have these bytes") {
  const std::string id = "94a16a010203";
  const dispatcher_message orders{
      7, {some_shard}, {{some_shard, "{}", inline_data("ab")}}, {some_shard}, true};
  const auto to_worker = encode_job_message(orders).at(0);
  CHECK(to_hex(to_worker) == "950791" + id + "9193" + id + "a27b7d9302c4026162a091" + id + "c3");
  CHECK(*decode_dispatcher_message(to_worker) == orders);

  const auto status = encode_job_message(some_status()).at(0);
  CHECK(to_hex(status) == "920095a169070495a177cb3fe0000000000000cb4000000000000000" +
                              ("cb3ff000000000000091a36770759192" + id) + "01");
  CHECK(*decode_worker_message(status) == worker_message{some_status()});

  const shard_results results{{{some_shard, "{}", {}, {}, {70'000, {}, std::string(64, 'f')}}}};
  const auto to_dispatcher = encode_job_message(results).at(0);
  CHECK(to_hex(to_dispatcher) == "9201919195" + id + "a27b7dc420" + std::string(64, '0') + "c440" +
                                     std::string(128, '0') + "93ce00011170c400d940" +
                                     std::string(128, '6'));
  CHECK(*decode_worker_message(to_dispatcher) == worker_message{results});
}

TEST_CASE("a long message to a worker is split in order, and only its end has the sequence") {
  const shard_id longest{std::string(job_id_bytes_max, 'j'), ~0U, ~0ULL, ~0ULL};
  dispatcher_message whole{9, std::vector(600, longest), {}, std::vector(300, longest), true};
  for (std::uint32_t i = 0; i < job_credit_max; ++i) {
    whole.assignments.push_back({{"j", i},
                                 std::string(job_task_bytes_max, 't'),
                                 inline_data(std::string(job_inline_bytes_max, 'x'))});
  }
  dispatcher_message joined;
  const auto append = [](auto& to, const auto& more) {
    to.insert(to.end(), more.begin(), more.end());
  };
  for (const auto& payload : encode_job_message(whole)) {
    const auto part = decode_dispatcher_message(payload);
    REQUIRE(part);
    CHECK(joined.sequence == 0);
    CHECK((part->released.empty() || joined.assignments.empty()));
    joined.sequence = part->sequence;
    joined.status_wanted = part->status_wanted;
    append(joined.released, part->released);
    append(joined.assignments, part->assignments);
    append(joined.results_wanted, part->results_wanted);
  }
  CHECK(joined == whole);
}

TEST_CASE("many results are split into messages that a dispatcher accepts") {
  const job_shard_result one{some_shard, "{}", {}, {}, inline_data(std::string(64 << 10, 'x'))};
  std::size_t count = 0;
  for (const auto& payload : encode_job_message(shard_results{std::vector(20, one)})) {
    const auto part = decode_worker_message(payload);
    REQUIRE(part);
    count += std::get<shard_results>(*part).results.size();
  }
  CHECK(count == 20);
}

TEST_CASE("a status beyond a limit is rejected") {
  auto status = some_status();
  REQUIRE(is_accepted(status));
  SUBCASE("no instance") {
    status.instance.clear();
  }
  SUBCASE("credit") {
    status.credit = job_credit_max + 1;
  }
  SUBCASE("shards") {
    status.held.resize(job_list_max + 1);
  }
  SUBCASE("job id") {
    status.held[0].id.job.resize(job_id_bytes_max + 1);
  }
  SUBCASE("CPU") {
    status.telemetry.cpu_percent = 101;
  }
  SUBCASE("memory") {
    status.telemetry.free_mb = std::numeric_limits<double>::quiet_NaN();
  }
  SUBCASE("load") {
    status.telemetry.load = std::numeric_limits<double>::infinity();
  }
  SUBCASE("empty capabilities") {
    status.telemetry.capabilities.resize(job_telemetry_bytes_max);
  }
  CHECK_FALSE(is_accepted(status));
}

TEST_CASE("data is inline or has a hash, and is within its limit") {
  const std::string hash(64, 'a');
  const auto input = [](const shard_data& data) { return shard_assignment{some_shard, "", data}; };
  const auto output = [](const shard_data& data) { return shard_results{{{.output = data}}}; };
  CHECK(is_accepted(input({})));
  CHECK(is_accepted(input({job_input_bytes_max, {}, hash})));
  CHECK_FALSE(is_accepted(input({job_input_bytes_max + 1, {}, hash})));
  CHECK(is_accepted(output({job_output_bytes_max, {}, hash})));
  CHECK_FALSE(is_accepted(output({job_output_bytes_max + 1, {}, hash})));
  CHECK_FALSE(is_accepted(input({1})));
  CHECK_FALSE(is_accepted(input({1, {}, std::string(64, 'A')})));
  CHECK_FALSE(is_accepted(input({1, inline_data("x").bytes, hash})));
  CHECK_FALSE(is_accepted(input(inline_data(std::string(job_inline_bytes_max + 1, 'x')))));
}
