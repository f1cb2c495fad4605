#include "actors/program/part/part.hpp"

#include <chrono>
#include <fstream>
#include <iterator>

#include "tests/support/places.hpp"
#include "tests/support/program_parts.hpp"

namespace messages = starling::messages;
using namespace starling::programs;
using namespace starling::programs::testing;
using namespace std::chrono_literals;

namespace {

std::vector<double> beta_of(const part& centre_part) {
  return values_of(centre_part.outputs().at("beta"));
}

std::string sample_bytes(const char* name) {
  std::ifstream file(support::source_folder() / "tests/fuzz/seeds/program" / name,
                     std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

}  // namespace

TEST_CASE("a loop of one's own gives the bits of run_locally") {
  const auto file = compiled(record_logistic);
  const auto sites = logistic_sites(2);
  const messages::time_point now{};

  const roster peers{.centre = {2}, .sites = {{"north", {0}}, {"south", {1}}}};
  std::vector<part> parts;
  for (const std::uint32_t me : {0U, 1U, 2U}) {
    auto made = install({me}, peers, file, me < 2 ? sites[me].settings : install_settings{});
    if (!made) throw std::runtime_error(made.error().message);
    parts.push_back(std::move(*made));
  }
  for (bool finished = false; !finished;) {
    finished = true;
    for (auto& each : parts) {
      const auto effects = each.poll(now);
      if (effects.failure) throw std::runtime_error(effects.failure->message);
      for (const auto& message : effects.messages) parts[message.to.value].receive(message);
      finished = finished && effects.finished;
    }
  }
  const auto beta = values_of(parts[2].outputs().at("beta"));

  CHECK(beta == output_of(must_run(file, sites), "beta"));
}

TEST_CASE("late, reversed and duplicate messages change no bit") {
  const auto file = compiled(record_logistic);
  const auto sites = logistic_sites(4);
  stepped_run run(file, sites);
  messages::random_source random(3);
  std::vector<part_message> delayed;
  while (!run.step()) {
    for (const auto& message : std::exchange(run.in_flight, {})) {
      delayed.insert(delayed.end(), 2, *decode_message(encode_message(message)));
      for (auto copy = delayed.end() - 2; copy != delayed.end(); ++copy) {
        copy->from = message.from;
        copy->to = message.to;
      }
    }
    random.shuffle(std::span(delayed));
    for (auto count = (delayed.size() + 1) / 2; count > 0; --count) {
      run.in_flight.push_back(delayed.back());
      delayed.pop_back();
    }
  }
  CHECK(beta_of(run.parts.back()) == output_of(must_run(file, sites), "beta"));
  CHECK(run.parts.back().counters().values_unused > 0);
  CHECK(run.parts.back().counters().values_rejected == 0);
}

TEST_CASE("sums are added in the order of the sites, whatever arrives first") {
  const auto file =
      compiled([](graph& g) { g.output("sum", g.sum("x", total(g.data("table").column("x")))); });
  std::vector<local_site> sites;
  for (const double x : {1.0, 1e17, -1e17}) {
    sites.push_back(site_with(std::to_string(sites.size()), {{"x", {x}}}, {.smallest_cell = 0}));
  }
  stepped_run run(file, sites);
  run.step();
  std::reverse(run.in_flight.begin(), run.in_flight.end());
  REQUIRE(run.step());
  CHECK(values_of(run.parts.back().outputs().at("sum"))[0] == 0);  // in reverse it would be 1
}

TEST_CASE("all parts on one peer give the same bits, and send nothing") {
  const auto file = compiled(record_logistic);
  const auto sites = logistic_sites(1);
  auto alone = install({0}, {{0}, {{"s0", {0}}}}, file, sites[0].settings);
  REQUIRE(static_cast<bool>(alone));
  const auto effects = alone->poll({});
  CHECK(effects.finished);
  CHECK(effects.messages.empty());
  CHECK(beta_of(*alone) == output_of(must_run(file, sites), "beta"));
}

TEST_CASE("the sums of a round are taken whole or not at all") {
  stepped_run run(compiled(record_logistic), logistic_sites(1));
  run.step();
  run.step();
  const auto good = run.in_flight.at(0);
  auto& at_centre = run.parts.back();
  const std::vector<std::function<void(part_message&)>> damages{
      [](auto& m) {
        m.values[1].numbers = make_tensor(element::float64, {3}, {1, 2, 3});
      },
      [](auto& m) {
        m.values[1].numbers = make_tensor(element::float32, {2}, {1, 2});
      },
      [](auto& m) { m.values[1].numbers.doubles.clear(); },
      [](auto& m) { m.values[1].name = "other"; },
      [](auto& m) { m.values[1] = m.values[0]; },
      [](auto& m) { m.from = {9}; },
      [](auto& m) { m.from = m.to; },
      [](auto& m) { m.exchange = 99; },
      [](auto& m) { m.iteration = 25; },
      [](auto& m) { m.kind = message_kind::stop; }};
  for (const auto& damage : damages) {
    auto bad = good;
    damage(bad);
    CHECK(at_centre.receive(bad) == 2);
    CHECK(at_centre.poll({}).nodes == 0);
  }
  CHECK(at_centre.counters().values_rejected == 2 * damages.size());
  CHECK(at_centre.receive(good) == 0);
  CHECK(at_centre.poll({}).nodes > 0);
}

TEST_CASE("outside a bundle, a bad value is dropped while the others arrive") {
  stepped_run run(compiled([](graph& g) { g.output("x", g.broadcast(g.scalar(4))); }, {}),
                  logistic_sites(1));
  run.step();
  auto message = run.in_flight.at(0);
  message.values.insert(message.values.begin(), {"other", {}});
  CHECK(run.parts[0].receive(message) == 1);
  CHECK(run.parts[0].poll({}).finished);
  CHECK(values_of(run.parts[0].outputs().at("x"))[0] == 4);
}

TEST_CASE("a poll runs at most 1,000 nodes") {
  const auto file = compiled(
      [](graph& g) {
        g.output("n", g.repeat(3000, g.scalar(0), [](const value& n) { return n + 1; }));
      },
      {});
  stepped_run run(file, {});
  for (bool more = true; more;) {
    const auto effects = run.parts[0].poll({});
    CHECK(effects.nodes <= part::poll_nodes_max);
    CHECK(effects.more != effects.finished);
    more = effects.more;
  }
  CHECK(values_of(run.parts[0].outputs().at("n"))[0] == 3000);
  CHECK(must_fail(file, {}, {.centre = {.policy = {.operations_max = 1e5}}}).stopped ==
        part_failure::reason::limit);
}

TEST_CASE("a small cell stops the site before anything of its round is sent") {
  const auto file = compiled([](graph& g) {
    const auto x = g.data("table").column("x");
    g.output("mean", g.collect("mean", total(x)));
    g.output("large", g.sum("large", total(cast(x > 5))));
    g.output("own", total(cast(x > 9)));
  });
  auto site = site_with("north", {{"x", {1, 2, 3, 4, 5, 6, 7, 8, 9}}});
  stepped_run run(file, {site});
  const auto effects = run.parts[0].poll({});
  REQUIRE(effects.failure.has_value());
  CHECK(effects.failure->kind == part_failure::reason::policy);
  CHECK(effects.messages.empty());
  CHECK(effects.failure->message ==
        effects.failure->public_message + " (one has 4); the policy `standard` is less strict");
  CHECK(effects.failure->public_message.starts_with("\"large\""));
  CHECK_FALSE(run.parts[0].snapshot().has_value());
  // A sum that stays at the site is exempt.
  site = site_with("north", {{"x", {1, 2, 3, 4, 5, 6, 7, 8, 9, 10}}});
  CHECK(output_of(must_run(file, {site}), "large")[0] == 5);
}

TEST_CASE("the centre names the site whose values are overdue") {
  stepped_run run(compiled(record_logistic), logistic_sites(2));
  run.step();
  run.step();
  auto& at_centre = run.parts.back();
  at_centre.receive(run.in_flight.at(0));
  CHECK_FALSE(at_centre.poll(run.now + 599s).failure.has_value());
  CHECK(at_centre.next_deadline() == run.now + 600s);
  const auto failure = at_centre.poll(run.now + 600s).failure;
  REQUIRE(failure.has_value());
  CHECK(failure->kind == part_failure::reason::deadline);
  CHECK(failure->public_message.ends_with("did not arrive from s1 within 600 s"));
}

TEST_CASE("collect, scatter and a send between two sites reach the right peers") {
  const auto file = compiled(
      [](graph& g) {
        const auto rows = g.collect("rows", total(g.data("table").ones()));
        g.output("rows", rows);
        g.output("twice", g.scatter("twice", rows * 2));
        g.output("from_s0", g.send("rows", total(g.data("own", "s0").ones()), "s2"));
      },
      {{role::data, "table", "csv_table"}, {role::data, "own", "csv_table"}});
  const auto result = must_run(file, logistic_sites(3));
  CHECK(output_of(result, "rows") == std::vector<double>{40, 41, 42});
  CHECK(values_of(result.sites[1].outputs.at("twice"))[0] == 82);
  CHECK(values_of(result.sites[2].outputs.at("from_s0"))[0] == 40);
  CHECK(must_fail(file, logistic_sites(2)).rejected == install_fault::bad_roster);
}

TEST_CASE("parts that are restored after every poll give the same bits") {
  const auto file = compiled(record_logistic);
  const auto sites = logistic_sites(2);
  stepped_run run(file, sites);
  while (!run.step()) restore_all(run, file, sites);
  CHECK(beta_of(run.parts.back()) == output_of(must_run(file, sites), "beta"));
}

TEST_CASE("a snapshot is rejected if it is damaged, or of another peer or table") {
  const auto file = compiled(record_logistic);
  auto sites = logistic_sites(2);
  stepped_run run(file, sites);
  run.step();
  auto saved = *run.parts[0].snapshot();
  const auto reason = [&](std::size_t peer) {
    stepped_run fresh(file, sites);
    const auto why = fresh.parts[peer].restore(saved);
    CHECK(fresh.parts[peer].poll({}).failure.has_value() == why.has_value());
    return why.value_or("");
  };
  CHECK(reason(0).empty());
  CHECK(reason(1).find("another program, peer") != std::string::npos);
  CHECK(run.parts[0].restore(saved)->find("before its first poll") != std::string::npos);
  sites[0].settings = sites[1].settings;
  CHECK(reason(0).find("its table") != std::string::npos);
  saved[100] ^= std::byte{1};
  CHECK(reason(0).find("damaged") != std::string::npos);
  saved.resize(5);
  CHECK(reason(0).find("damaged") != std::string::npos);
}

TEST_CASE("snapshots of format version 1, which another process wrote, continue") {
  // Three rounds of s = sum of x * s, from 1; saved during the second.
  const auto site = site_with("north", {{"x", {1, 2, 3, 4, 5}}, {"y", {0, 1, 0, 1, 1}}});
  stepped_run run(sample_bytes("powers"), {site});
  for (const std::size_t peer : {0U, 1U}) {
    const auto saved = sample_bytes(peer == 0 ? "powers_site_snapshot" : "powers_centre_snapshot");
    REQUIRE(run.parts[peer].restore(std::as_bytes(std::span(saved))).value_or("").empty());
  }
  CHECK(run.parts[0].counters().messages_sent == 2);
  for (int i = 0; i < 10; ++i) run.step();
  CHECK(values_of(run.parts[1].outputs().at("s"))[0] == 15 * 15 * 15);
}

TEST_CASE("a message has the documented bytes, and no other length decodes") {
  const auto bytes = encode_message({.kind = message_kind::sum,
                                     .exchange = 2,
                                     .iteration = 3,
                                     .values = {{"n", make_tensor(element::float64, {1}, {1})}}});
  const std::vector<std::uint8_t> expected{1, 1, 2, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0,    0,   0, 0,
                                           0, 0, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 'n',  11,  1, 1,
                                           0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xF0, 0x3F};
  CHECK(std::ranges::equal(bytes, std::as_bytes(std::span(expected))));
  CHECK(decode_message(bytes)->values.at(0).numbers.doubles == std::vector<double>{1});
  for (std::size_t size = 0; size <= bytes.size() + 1; ++size) {
    auto other = bytes;
    other.resize(size);
    CHECK(decode_message(other).has_value() == (size == bytes.size()));
  }
}
