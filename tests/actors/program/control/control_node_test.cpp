#include <chrono>
#include <map>

#include "tests/support/program_parts.hpp"

using namespace starling::programs;
using namespace starling::programs::testing;
using namespace std::chrono_literals;

namespace {

using numbers = std::vector<double>;

/// Runs a program at the centre alone, and returns all that it emits, by name.
std::map<std::string, numbers> emitted_by(const module::main_body& records) {
  std::map<std::string, numbers> all;
  const auto keep = [&](const std::string&, const named_value& emitted) {
    for (const double each : values_of(emitted.numbers)) all[emitted.name].push_back(each);
  };
  must_run(compiled(records, {}), {}, {.on_emit = keep});
  return all;
}

/// Calls `step` with 0, 1, … as float64.
void for_each_index(graph& g, std::int64_t count, const std::function<void(const value&)>& step) {
  g.repeat(count, g.scalar(0), [&](const value& index) {
    step(index);
    return index + 1;
  });
}

}  // namespace

TEST_CASE("every, after and limit fire at their times") {
  const auto times = emitted_by([](graph& g) {
    for_each_index(
        g, 3, [&](const value&) { control::emit("every", control::clock(control::every(g, 2s))); });
    for_each_index(g, 5, [](const value& index) {
      control::emit("limit", control::clock(control::limit(index, 2, 10s)));
    });
    control::emit("after", control::clock(control::after(control::start(g), 1500ms)));
  });
  CHECK(times.at("every") == numbers{0, 2, 4});
  CHECK(times.at("limit") == numbers{0, 0, 10, 10, 20});
  CHECK(times.at("after") == numbers{1.5});
}

TEST_CASE("queue, hold, tag and count remember earlier iterations") {
  const auto seen = emitted_by([](graph& g) {
    for_each_index(g, 4, [&](const value& index) {
      control::emit("queue", control::queue(index, g.scalar(-1), 2));
      control::emit("hold", control::hold(index, equal(index, 2)));
      control::emit("tag", control::tag(index).second);
      control::emit("count", control::count("turns", index));
    });
  });
  CHECK(seen.at("queue") == numbers{-1, -1, 0, 1});
  CHECK(seen.at("hold") == numbers{0, 0, 2, 2});
  CHECK(seen.at("tag") == numbers{0, 1, 2, 3});
  CHECK(seen.at("count") == numbers{1, 2, 3, 4});
}

TEST_CASE("bundles, gates, branches and the table of peers pass values on") {
  const auto file = compiled(
      [](graph& g) {
        const auto bundled = control::bundle({g.scalar(1), g.constant({2}, {2, 3})});
        g.output("second", control::unbundle(bundled, {{}, {element::float64, {2}}})[1]);
        const auto key = g.scalar(7, element::int64);
        const auto stored = control::peer_insert(key, g.scalar(1, element::int64));
        g.output("found", control::peer_lookup(control::gate(key, stored)));
        g.output("absent", control::peer_lookup(key + 1));
        g.output("chosen", g.branch(
                               total(bundled) > 6, [&] { return values{bundled}; },
                               [&] { return values{-bundled}; })[0]);
      },
      {});
  const auto result = must_run(file, logistic_sites(2));
  CHECK(output_of(result, "second") == numbers{2, 3});
  CHECK(output_of(result, "found") == numbers{1});
  CHECK(output_of(result, "absent") == numbers{-1});
  CHECK(output_of(result, "chosen") == numbers{-1, -2, -3});
}

TEST_CASE("first_of takes an event or else a timeout, also across a snapshot") {
  const auto file = compiled(
      [](graph& g) {
        const auto typed = control::event(g, "threshold", {element::float64, {}});
        const auto fallback = control::after(g.scalar(0.5), 30s);
        g.output("threshold", control::first_of({typed, fallback}).first);
      },
      {});
  stepped_run posted(file, {});
  CHECK_FALSE(posted.step());
  CHECK_FALSE(posted.parts[0].post("other", make_tensor(element::float64, {}, {2})));
  CHECK_FALSE(posted.parts[0].post("threshold", make_tensor(element::int64, {}, {2})));
  CHECK(posted.parts[0].post("threshold", make_tensor(element::float64, {}, {2})));
  restore_all(posted, file, {});
  CHECK(posted.step());
  CHECK(values_of(posted.parts[0].outputs().at("threshold")) == numbers{2});

  stepped_run waiting(file, {});
  waiting.step();
  waiting.now += 10s;
  waiting.step();
  restore_all(waiting, file, {});
  waiting.now += 1h;  // The time between two processes does not count.
  CHECK_FALSE(waiting.step());
  CHECK(waiting.parts[0].next_deadline() == waiting.now + 20s);
  waiting.now += 20s;
  CHECK(waiting.step());
  CHECK(values_of(waiting.parts[0].outputs().at("threshold")) == numbers{0.5});
}

TEST_CASE("a deadline, and the policy's limit on time, end a run that waits") {
  const auto within = [](std::chrono::milliseconds time) {
    return compiled(
        [&](graph& g) { g.output("x", control::deadline(control::after(g.scalar(1), 5s), time)); },
        {});
  };
  CHECK(output_of(must_run(within(6s), {}), "x") == numbers{1});
  CHECK(must_fail(within(4s), {}).stopped == part_failure::reason::deadline);
  CHECK(must_fail(within(6s), {}, {.centre = {.policy = {.duration_max = 3s}}}).stopped ==
        part_failure::reason::limit);
}

TEST_CASE("stop ends a loop at every peer") {
  const auto file = compiled([](graph& g) {
    const auto x = g.data("table").column("x");
    g.output("turns", g.repeat(100, g.scalar(0), [&](const value& turns) {
      const auto sum = g.sum("x", total(x + g.broadcast(turns)));
      control::stop(control::gate(turns, sum) >= 2);
      return turns + 1;
    }));
  });
  const auto result = must_run(file, logistic_sites(2));
  CHECK(output_of(result, "turns") == numbers{3});
  CHECK(result.rounds == 3);
}

TEST_CASE("random numbers follow the seed, and differ between sites and iterations") {
  const auto file = compiled(
      [](graph& g) {
        for_each_index(g, 2, [&](const value&) {
          control::emit("r", g.collect("r", control::random(g, {}, control::distribution::uniform,
                                                            all_sites)));
        });
      },
      {});
  const auto with_seed = [&](std::uint64_t seed) {
    auto sites = logistic_sites(2);
    for (auto& site : sites) site.settings.seed = seed;
    std::set<double> all;
    const auto keep = [&](const std::string&, const named_value& emitted) {
      all.insert(emitted.numbers.doubles.begin(), emitted.numbers.doubles.end());
    };
    must_run(file, sites, {.on_emit = keep});
    return all;
  };
  CHECK(with_seed(1).size() == 4);
  CHECK(with_seed(1) == with_seed(1));
  CHECK(with_seed(1) != with_seed(2));
}

TEST_CASE("a permit admits one holder at a time, and back-off doubles until a success") {
  const auto times = emitted_by([](graph& g) {
    for (int i = 0; i < 3; ++i) {
      const auto held = control::acquire("disk", control::start(g), 2);
      control::emit("done", control::clock(control::release("disk", control::after(held, 5s))));
    }
  });
  CHECK(times.at("done") == numbers{5, 5, 10});
  const auto retries = compiled(
      [](graph& g) {
        g.output("times", g.repeat(6, {g.zeros({6})}, [&](const values& now, const value& i) {
          const auto waited =
              control::back_off(i, g.scalar(0, element::int64), !equal(i, 4), 1s, 5s);
          return where(equal(range(g, 6), i), control::clock(waited), now[0]);
        })[0]);
      },
      {});
  CHECK(output_of(must_run(retries, {{"a"}}), "times") == numbers{1, 3, 7, 12, 12, 13});
}

TEST_CASE("when_alive waits for the site's announcement") {
  const auto file = compiled(
      [](graph& g) {
        protocol_slot(g, "members", all_sites)
            .call("Announce", {control::after(control::start(g, all_sites), 3s)});
        const auto ready = protocol_slot(g, "members", centre).announce();
        g.output("time", control::clock(control::when_alive(ready, g.scalar(0, element::int64))));
      },
      {{role::protocol, "members", "membership"}});
  CHECK(output_of(must_run(file, {{"a", {.policy = site_policy::permissive()}}}), "time") ==
        numbers{3});
}
