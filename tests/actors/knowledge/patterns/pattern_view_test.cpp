#include "actors/knowledge/patterns/pattern_view.hpp"

#include <algorithm>
#include <array>
#include <map>

#include <doctest/doctest.h>

#include "messages/types/random.hpp"
#include "tests/actors/knowledge/replicas.hpp"

using namespace starling::knowledge;
using namespace replica_testing;
using starling::messages::random_source;

namespace {

void teach(replica& pupil, std::size_t author, double reward, const std::string& next = "",
           int visits = 1) {
  replica teacher = opened(author);
  for (int i = 0; i < visits; ++i) must(teacher.learn("s", "a", reward, next, start));
  merge(pupil, teacher);
}

constexpr std::size_t maze_side = 10;
constexpr std::size_t maze_cells = maze_side * maze_side;
constexpr std::size_t maze_goal = maze_cells - 1;
constexpr std::size_t untried = maze_cells;
constexpr std::size_t maze_steps_max = 2000;
/// The cell to which each of four moves leads.
using maze_moves = std::array<std::array<std::size_t, 4>, maze_cells>;

/// A random depth-first maze: one path leads from each cell to the goal.
maze_moves dig_maze(random_source& random) {
  maze_moves maze{};
  for (std::size_t cell = 0; cell < maze_cells; ++cell) maze[cell].fill(cell);
  std::set<std::size_t> dug{0};
  for (std::vector<std::size_t> path{0}; !path.empty();) {
    const std::size_t cell = path.back();
    const std::size_t column = cell % maze_side;
    const std::array<std::size_t, 4> around = {cell - maze_side, cell + maze_side,
                                               column > 0 ? cell - 1 : cell,
                                               column + 1 < maze_side ? cell + 1 : cell};
    std::vector<std::size_t> moves;
    for (std::size_t move = 0; move < 4; ++move) {
      if (around[move] < maze_cells && !dug.contains(around[move])) moves.push_back(move);
    }
    if (moves.empty()) {
      path.pop_back();
      continue;
    }
    const std::size_t move = moves[random.below(moves.size())];
    maze[cell][move] = around[move];
    maze[around[move]][move ^ 1U] = cell;
    dug.insert(around[move]);
    path.push_back(around[move]);
  }
  return maze;
}

/// The moves that an agent's view knows. The end of an episode leads back to cell 0.
maze_moves known_moves(const replica& agent) {
  maze_moves known{};
  for (std::size_t cell = 0; cell < maze_cells; ++cell) {
    known[cell].fill(untried);
    for (const action_estimate& one : agent.estimates(std::to_string(cell))) {
      const std::string& next = one.next.front().first;
      known[cell][std::stoul(one.action)] = next.empty() ? 0 : std::stoul(next);
    }
  }
  return known;
}

/// The first move towards a nearest untried one.
std::size_t explore(const maze_moves& known, std::size_t from, random_source& random) {
  std::array<std::size_t, 4> moves = {0, 1, 2, 3};
  random.shuffle(std::span<std::size_t>(moves));
  std::vector<std::pair<std::size_t, std::size_t>> queue{{from, 0}};
  std::array<bool, maze_cells> seen{};
  seen[from] = true;
  for (std::size_t i = 0; i < queue.size(); ++i) {
    for (const std::size_t move : moves) {
      const std::size_t first = i == 0 ? move : queue[i].second;
      const std::size_t next = known[queue[i].first][move];
      if (next == untried) return first;
      if (!std::exchange(seen[next], true)) queue.emplace_back(next, first);
    }
  }
  return moves[0];
}

/// Removes each inner wall with probability 1/2.
void open_loops(maze_moves& maze, random_source& random) {
  for (std::size_t cell = 0; cell < maze_cells; ++cell) {
    for (const std::size_t move : {1U, 3U}) {
      const std::size_t next = move == 1 ? cell + maze_side : cell + 1;
      if (next >= maze_cells || (move == 3 && next % maze_side == 0)) continue;
      if (random.below(2) == 0) continue;
      maze[cell][move] = next;
      maze[next][move ^ 1U] = cell;
    }
  }
}

/// The number of moves from `from` to each cell that can be reached without passing the goal.
std::map<std::size_t, std::size_t> distances_from(const maze_moves& maze, std::size_t from) {
  std::map<std::size_t, std::size_t> distances{{from, 0}};
  for (std::deque<std::size_t> queue{from}; !queue.empty(); queue.pop_front()) {
    for (const std::size_t next : maze[queue.front()]) {
      const bool is_new = distances.emplace(next, distances.at(queue.front()) + 1).second;
      if (is_new && next != maze_goal) queue.push_back(next);
    }
  }
  return distances;
}

/// Whether the best actions follow a shortest path from the start, and from every cell.
std::array<bool, 2> solves(const replica& agent, const maze_moves& maze) {
  const auto to_goal = distances_from(maze, maze_goal);
  const auto reachable = distances_from(maze, 0);
  std::map<std::size_t, std::size_t> right_moves;
  for (const auto& one : reachable) {
    const auto best = agent.best(std::to_string(one.first));
    if (!best) continue;
    const std::size_t next = maze[one.first][std::stoul(best->action)];
    if (to_goal.at(next) < to_goal.at(one.first)) right_moves[one.first] = next;
  }
  std::size_t cell = 0;
  while (right_moves.contains(cell)) cell = right_moves.at(cell);
  return {cell == maze_goal, right_moves.size() + 1 == reachable.size()};
}

struct maze_swarm {
  std::size_t agents = 1;
  std::size_t liars = 0;  ///< They claim that every move reaches the goal.
  std::size_t byzantine = 0;
};

/// Steps per agent until every honest agent solves the maze from the start, and from every cell.
using maze_steps = std::array<std::size_t, 2>;

maze_steps steps_to_solve(const maze_swarm& setup, bool loops, std::uint64_t seed) {
  random_source random(seed);
  maze_moves maze = dig_maze(random);
  if (loops) open_loops(maze, random);
  const std::size_t honest = setup.agents - setup.liars;
  linked_replicas swarm;
  for (std::size_t i = 0; i < setup.agents; ++i) {
    replica& agent = swarm.add(opened(i));
    agent.set_byzantine(setup.byzantine);
    if (i > 0) swarm.connect(0, i);
    for (std::size_t lie = 0; i >= honest && lie < 4 * maze_cells; ++lie) {
      must(agent.learn(std::to_string(lie / 4), std::to_string(lie % 4), 1, "", start));
    }
  }
  std::vector<std::size_t> cells(honest);
  maze_steps needed = {maze_steps_max, maze_steps_max};
  for (std::size_t steps = 50; steps < needed[1]; steps += 50) {
    for (std::size_t i = 0; i < honest; ++i) {
      maze_moves known = known_moves(swarm.agents[i]);
      for (int step = 0; step < 50; ++step) {
        const std::size_t cell = cells[i];
        const std::size_t move = explore(known, cell, random);
        const bool arrived = maze[cell][move] == maze_goal;
        cells[i] = known[cell][move] = arrived ? 0 : maze[cell][move];
        must(swarm.agents[i].learn(std::to_string(cell), std::to_string(move), arrived ? 1 : 0,
                                   arrived ? "" : std::to_string(cells[i]), swarm.now));
      }
    }
    swarm.interval();
    std::array<bool, 2> all = {true, true};
    for (std::size_t i = 0; i < honest && all[0]; ++i) {
      const auto solved = solves(swarm.agents[i], maze);
      all = {solved[0], all[1] && solved[1]};
    }
    if (all[0]) needed[0] = std::min(needed[0], steps);
    if (all[1]) needed[1] = steps;
  }
  return needed;
}

maze_steps median_steps(const maze_swarm& setup, bool loops) {
  std::array<std::multiset<std::size_t>, 2> runs;
  for (std::uint64_t seed = 1; seed <= 11; ++seed) {
    const maze_steps steps = steps_to_solve(setup, loops, seed);
    runs[0].insert(steps[0]);
    runs[1].insert(steps[1]);
  }
  const maze_steps medians = {*std::next(runs[0].begin(), 5), *std::next(runs[1].begin(), 5)};
  MESSAGE("loops ", loops, ", agents ", setup.agents, ", liars ", setup.liars, ": ", medians[0],
          " steps from the start, ", medians[1], " from every cell");
  return medians;
}

}  // namespace

TEST_CASE("an author's reward is a mean whose step is at least 0.1, with 64 next states at most") {
  pattern_entry entry;
  const auto observe = [](pattern_entry& into, double reward, const std::string& next) {
    add_experience(
        into, {.state = "s", .action = "a", .visits = 1, .reward = reward, .next = {{next, 1}}});
  };
  for (int i = 1; i <= 10; ++i) observe(entry, i, "often");
  CHECK(entry.reward == doctest::Approx(5.5));
  observe(entry, 15.5, "often");
  CHECK(entry.reward == doctest::Approx(6.5));
  for (int i = 0; i < 100; ++i) observe(entry, 0, std::to_string(i));
  CHECK(entry.next.size() == next_states_max);
  CHECK(entry.next.back().first == "99");  // The oldest outcomes have faded most.
}

TEST_CASE("among trusted agents, rewards and transitions are weighted by visits") {
  replica agent = opened(0);
  teach(agent, 1, 1, "x", 3);
  teach(agent, 2, 5, "y");
  const action_estimate expected{"a", 2, 0.8, 2, 2, 4, {{"x", 0.75}, {"y", 0.25}}};
  CHECK(agent.best("s") == expected);
}

TEST_CASE("with a liar, a reward needs three authors and a transition two witnesses") {
  replica agent = opened(0);
  agent.set_byzantine(1);
  teach(agent, 1, 1e100, "forged", 1000);
  teach(agent, 2, 1, "true");
  CHECK_FALSE(agent.best("s"));
  teach(agent, 3, 2, "true");
  const action_estimate expected{"a", 2, 0.5, 3, 2, 1, {{"true", 1}}};
  CHECK(agent.best("s") == expected);

  must(agent.learn("s", "a", -4, "own", start));
  CHECK(agent.best("s")->reward == 1.5);
  agent.set_byzantine(2);
  const action_estimate own{"a", -4, 0.5, 1, -4, 1, {{"own", 1}}};
  CHECK(agent.best("s") == own);
}

TEST_CASE("values solve the Bellman equation, and best keeps to the given actions") {
  replica agent = opened(0);
  must(agent.learn("s", "quit", 10, "", start));
  must(agent.learn("s", "invest", -1, "rich", start));
  CHECK(agent.best("s")->action == "quit");
  must(agent.learn("rich", "stay", 1, "rich", start));
  CHECK(agent.best("s")->action == "invest");
  // Value iteration stops at a relative error of 1e-9.
  CHECK(agent.best("s")->value == doctest::Approx(-1 + 0.95 / 0.05).epsilon(2e-9));
  CHECK(agent.best("s", std::vector<std::string>{"unknown", "quit"})->action == "quit");
  CHECK_FALSE(agent.best("s", std::vector<std::string>{"unknown"}));
  CHECK_FALSE(agent.best("elsewhere"));
}

TEST_CASE("three liars keep ten agents from solving a maze, unless byzantine is 3") {
  CHECK(steps_to_solve({.agents = 10, .liars = 3}, true, 1)[0] == maze_steps_max);
  CHECK(steps_to_solve({.agents = 10, .liars = 3, .byzantine = 3}, true, 1)[1] < maze_steps_max);
}

TEST_CASE("ten agents solve a maze in fewer steps than one" * doctest::test_suite("soak")) {
  for (const bool loops : {true, false}) {
    const maze_steps alone = median_steps({}, loops);
    const maze_steps together = median_steps({.agents = 10}, loops);
    const maze_steps with_liars = median_steps({.agents = 10, .liars = 3, .byzantine = 3}, loops);
    for (std::size_t i = 0; i < alone.size(); ++i) {
      CHECK(together[i] < alone[i]);
      CHECK(with_liars[i] < maze_steps_max);
      // Without loops all agents walk the same corridors; see docs/benchmarks/maze.md.
      if (!loops) continue;
      CHECK(2 * together[i] <= alone[i]);
      CHECK(with_liars[i] < alone[i]);
    }
  }
}

TEST_CASE("outcomes fade like rewards, and the step sets how fast and with what confidence") {
  for (const double step : {0.1, 0.0}) {
    auto options = options_of(0);
    options.step = step;
    replica agent = opened(options);
    for (int i = 0; i < 1200; ++i)
      must(agent.learn("s", "a", i < 1000 ? 1 : 0, i < 1000 ? "goal" : "ditch", start));
    const auto best = agent.best("s").value();
    CHECK(best.reward == doctest::Approx(step > 0 ? 0 : 5.0 / 6));
    CHECK(best.next.at(1).second == doctest::Approx(best.reward));
    CHECK(best.confidence == doctest::Approx(step > 0 ? 0.95 : 1200.0 / 1201));
  }
}

TEST_CASE("copies of an agent add up their observations for every reader, with one vote") {
  const auto plain = [](std::size_t agent, std::uint64_t incarnation) {
    auto options = options_of(agent, incarnation);
    options.step = 0;
    return opened(options);
  };
  replica first = plain(1, 1);
  replica copy = plain(1, 2);
  replica reader = plain(0, 1);
  for (int i = 0; i < 100; ++i) {
    if (i == 40) merge(copy, first, at(i));
    must(first.learn("s", "a", 1, "", at(i)));
  }
  must(copy.learn("s", "a", 0, "", at(200)));
  merge(reader, first);
  merge(reader, copy);
  merge(first, copy);
  merge(copy, first);
  for (const auto* one : {&reader, &first, &copy}) {
    CHECK((one->best("s")->visits == 101 && one->best("s")->authors == 1));
    CHECK(one->best("s")->reward == doctest::Approx(100.0 / 101));
  }
}

TEST_CASE("a plan that follows each change has the values of a new plan") {
  random_source random(1);
  replica agent = opened(1);
  const auto any = [&](std::size_t count) { return std::to_string(random.below(count)); };
  for (int i = 0; i < 600; ++i) {
    const auto state = any(100);
    const auto action = any(2);
    const auto next = any(110);
    must(agent.learn(state, action, random.normal(), next, at(i)));
    if (i > 500) REQUIRE(agent.best(state));
  }
  replica fresh = opened(0);
  merge(fresh, agent);
  for (int state = 0; state < 100; ++state) {
    fresh.set_byzantine(0);  // It drops the plan.
    const auto expected = fresh.best(std::to_string(state));
    if (expected)
      CHECK(agent.best(std::to_string(state))->value ==
            doctest::Approx(expected->value).epsilon(1e-7));
  }
}
