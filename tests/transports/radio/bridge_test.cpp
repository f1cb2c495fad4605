#include "transports/radio/bridge.hpp"

#include <doctest/doctest.h>

#include <map>
#include <utility>

#include "tests/support/noise.hpp"
#include "tests/transports/radio/echoing_agent.hpp"

using namespace starling::transports;
using namespace std::chrono_literals;
using starling::link::lora_region;

namespace {

/// Over a real line.
bridge bridge_over(std::unique_ptr<byte_pipe> line, const starling::link::radio& options) {
  const auto modem = std::make_shared<line_modem>(packet_line(std::move(line)));
  modem->add_station({2});
  return bridge({std::make_shared<radio>(options, lora_region::us915), 256,
                 std::make_shared<airtime_scheduler>(1), modem});
}

/// Returns how many blocks came back.
std::size_t a_day(lora_region region, double duty, std::size_t rate, std::size_t agents) {
  starling::messages::random_source random(rate);
  const auto block = support::noise(agents == 1 ? 1000 : 60, random);
  const auto channel = std::make_shared<airtime_scheduler>(duty);
  const auto& plan = data_rates(region)[rate];
  std::vector<airtimes> stations(agents + 1);
  radio_time busy_until{};
  std::size_t faults = 0, echoed = 0;
  std::vector<bridge> all;
  std::multimap<radio_time, std::size_t> due;
  for (std::uint32_t i = 0; i < agents; ++i) {
    const auto medium = std::make_shared<emulated_medium>(
        [&, i](std::size_t sender, radio_time start, radio_time length) {
          faults += length > plan.modulation.time_on_air(plan.payload_max + 13) ||
                    (region == lora_region::us915 && length > 400ms);
          stations[sender * (i + 1)][start] = length;
        });
    const auto link = std::make_shared<radio>(
        starling::link::radio{
            .kind = starling::link::radio_class::lora, .data_rate = rate, .loss = 0.1},
        region);
    const starling::messages::agent_address address{2 * i};
    medium->add_station(address,
                        {packet_line(std::make_unique<echoing_agent>(address)), link, air(i)});
    all.emplace_back(bridge::parts{link, 256, channel, medium, 0, addressing::on});
    all.back().ask(block, {});
    due.emplace(0s, i);
  }
  while (due.begin()->first < 24h) {
    const auto [now, i] = *due.begin();
    due.erase(due.begin());
    if (const auto answer = all[i].step(now)) {
      ++(std::ranges::equal(*answer, block) ? echoed : faults);
      all[i].ask(block, now);
    }
    due.emplace(all[i].next_deadline().value(), i);
  }
  std::multimap<radio_time, radio_time> together;
  for (const auto& station : stations) {
    if (duty < 1) CHECK(busiest_hour(station) <= duty * 1h);
    together.insert(station.begin(), station.end());
  }
  for (const auto& [start, length] : together)
    faults += start < std::exchange(busy_until, start + length);
  CHECK(faults == 0);
  return echoed;
}

struct line_faults {
  radio_time delay{};    ///< Of each answer.
  radio_time spacing{};  ///< Between downlinks, which wait in a queue.
  double loss = 0;       ///< Of downlinks.
};

struct slow_line : byte_pipe {
  line_faults faults;
  echoing_agent agent;
  starling::messages::random_source random{1};
  radio_time now{}, queue_end{};
  std::multimap<radio_time, std::vector<std::byte>> arrivals;

  void write(std::span<const std::byte> bytes) override {
    queue_end = std::max(now, queue_end + faults.spacing);
    if (random.uniform() < faults.loss) return;
    agent.write(bytes);
    arrivals.emplace(queue_end + faults.delay, agent.read());
  }
  std::vector<std::byte> read() override {
    std::vector<std::byte> bytes;
    while (!arrivals.empty() && arrivals.begin()->first <= now) {
      for (const auto b : arrivals.begin()->second) bytes.push_back(b);
      arrivals.erase(arrivals.begin());
    }
    return bytes;
  }
};

struct echo_cost {
  std::uint64_t packets_up, polls_unanswered;
  radio_time time;
};

/// Echoes two short blocks, as the start of a session does. Returns the cost of 20 long ones more.
echo_cost echo_over(const starling::link::radio& options, const line_faults& faults) {
  auto owned = std::make_unique<slow_line>();
  auto& line = *owned;
  line.faults = faults;
  auto gateway = bridge_over(std::move(owned), options);
  const auto echo = [&](std::size_t size) {
    const auto block = support::noise(size, line.random);
    gateway.ask(block, line.now);
    std::optional<std::span<std::byte>> answer;
    while (!answer && line.now < 24h) {
      line.now = gateway.next_deadline().value();
      answer = gateway.step(line.now);
    }
    CHECK(std::ranges::equal(answer.value(), block));
  };
  echo(17);
  echo(30);
  const auto before = gateway.counts();
  const auto start = line.now;
  for (int i = 0; i < 20; ++i) echo(1000);
  return {gateway.counts().packets_up - before.packets_up,
          gateway.counts().polls_unanswered - before.polls_unanswered, line.now - start};
}

}  // namespace

TEST_CASE(
    "in a day of 50 agents at every data rate none breaks duty cycle, dwell time or payload") {
  for (const auto region : {lora_region::eu868, lora_region::us915}) {
    for (std::size_t rate = 0; rate < data_rates(region).size(); ++rate) {
      CAPTURE(rate);
      CHECK(a_day(region, region == lora_region::eu868 ? 0.01 : 1, rate, 50) >= 50);
    }
  }
}

TEST_CASE("an agent that has the channel to itself keeps its own duty cycle in each sub-band") {
  for (const double duty : {0.001, 0.01, 0.1}) CHECK(a_day(lora_region::eu868, duty, 2, 1) > 0);
}

TEST_CASE("half an answer outlasts a short silence, and is fetched anew after a long one") {
  const auto after_silence = [](radio_time length) {
    starling::messages::random_source random(1);
    const auto block = support::noise(1000, random);
    auto line = std::make_unique<echoing_agent>();
    auto& agent = *line;
    auto gateway =
        bridge_over(std::move(line), {.kind = starling::link::radio_class::lora, .data_rate = 3});
    const auto due = [&] { return gateway.next_deadline().value(); };
    gateway.ask(block, {});
    while (gateway.counts().packets_up == 0) gateway.step(due());
    const auto back = due() + length;
    std::optional<std::span<std::byte>> answer;
    while (!answer && due() < 24h) {
      agent.deaf = due() < back;
      answer = gateway.step(due());
    }
    CHECK(std::ranges::equal(answer.value(), block));
    return gateway.counts();
  };
  const auto resumed = after_silence(50min), anew = after_silence(3h);
  CHECK(resumed.answers_timed_out == 0);
  CHECK(anew.answers_timed_out == 1);
  CHECK(anew.packets_up == resumed.packets_up + 1);
}

TEST_CASE("an agent behind a slow line sends each packet once") {
  for (const auto delay : {0ms, 100ms, 300ms, 3000ms}) {
    CAPTURE(delay.count());
    const auto cost = echo_over({.kind = starling::link::radio_class::wifi}, {.delay = delay});
    CHECK(cost.packets_up == 20 * 4);  // 1,000 bytes in symbols of at most 252
    CHECK(cost.polls_unanswered == 0);
    // A block takes two polls, and the line is read at most an eighth late.
    CHECK(cost.time <= 20 * 2 * (delay * 9 / 8 + 15ms));
  }
}

TEST_CASE("a poll in a network server's queue is not repeated") {
  const auto cost = echo_over({.kind = starling::link::radio_class::lora,
                               .data_rate = 1,
                               .network_server = starling::link::network_server::chirpstack},
                              {.delay = 2s, .spacing = 6s});
  CHECK(cost.packets_up == 20 * 21);  // 1,000 bytes in symbols of at most 49
  CHECK(cost.polls_unanswered == 0);
}

TEST_CASE("blocks cross a slow line that loses a fifth of the downlinks") {
  const auto cost =
      echo_over({.kind = starling::link::radio_class::wifi}, {.delay = 300ms, .loss = 0.2});
  CHECK(cost.polls_unanswered > 0);
  CHECK(cost.packets_up <= 20 * (4 + 2));  // on average, under two reports of missing symbols
}
