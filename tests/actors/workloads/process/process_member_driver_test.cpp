#include <doctest/doctest.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/workloads/process/process_member_driver.hpp"

using namespace starling;

namespace {

/// A program that answers each line with what `body` makes of `asked` and `numbers`.
strategy::process program(const std::string& body) {
  return {.command = {"python3", "-c",
                      "import json, sys, time\n"
                      "from array import array\n"
                      "def say(said, numbers=None):\n"
                      "  more = b'' if numbers is None else array('f', numbers).tobytes()\n"
                      "  sys.stdout.buffer.write(json.dumps(said).encode() + b'\\n' + more)\n"
                      "  sys.stdout.buffer.flush()\n"
                      "for line in sys.stdin.buffer:\n"
                      "  asked = json.loads(line)\n"
                      "  numbers = array('f')\n"
                      "  numbers.frombytes(sys.stdin.buffer.read(4 * asked.get('parameters', 0)))\n"
                      "  if asked['do'] == 'begin':\n"
                      "    say({'parameters': 2}, [asked['node'], asked['seed']])\n"
                      "    continue\n" +
                          body}};
}

actors::process_member member(const std::string& body) {
  return {program(body), {.node = {3}, .nodes = 4, .seed = 9}};
}

std::string why(const std::string& body) {
  auto one = member(body);
  try {
    (void)one.propose({1});
  } catch (const std::runtime_error& e) {
    return e.what();
  }
  return "";
}

}  // namespace

TEST_CASE("a program learns from what it is given") {
  auto one = member(
      "  if asked['do'] == 'learn':\n"
      "    say({'parameters': 2, 'examples': 5, 'loss': 0.5}, [x + asked['round'] for x in "
      "numbers])\n"
      "  else:\n"
      "    say({'loss': numbers[0]})\n");
  CHECK(one.parameters().values()[0] == 3);
  CHECK(one.parameters().values()[1] == 9);
  const auto found = one.propose({2});
  CHECK(found.parameters.values()[0] == 5);
  CHECK(found.samples.value == 5);
  CHECK(found.score == 0.5);
  messages::combination heard;
  heard.parameters = found.parameters;
  one.adopt(heard, {2});
  CHECK(one.evaluate().loss == 5);
  CHECK(one.evaluate().accuracy != one.evaluate().accuracy);  // it has said none
  CHECK(one.worked().value == 5);
}

TEST_CASE("a program may report examples and metrics of its own") {
  auto one = member(
      "  if asked['do'] == 'learn':\n"
      "    say({'parameters': 2, 'examples': 5, 'metrics': {'norm': 3, 'note': 'x'}}, numbers)\n"
      "  else:\n"
      "    say({'loss': numbers[0], 'examples': numbers[1], 'metrics': {'auc': 0.75}})\n");
  (void)one.propose({1});
  CHECK(one.last_fit().examples.value == 5);
  CHECK(one.last_fit().metrics == std::map<std::string, double>{{"norm", 3}});
  const auto measured = one.measure(messages::tensor(std::vector<float>{2, 40}), {1});
  CHECK(measured.examples.value == 40);
  CHECK(measured.metrics == std::map<std::string, double>{{"auc", 0.75}, {"loss", 2}});
  CHECK_THROWS((void)one.measure(messages::tensor(std::vector<float>{2, -1}), {1}));
}

TEST_CASE("a program that does not keep to what is agreed is told of") {
  CHECK(why("  sys.exit(3)\n").find("has ended before it answered") != std::string::npos);
  CHECK(why("  print('hello', flush=True)\n").find("'hello'") != std::string::npos);
  CHECK(why("  say({'parameters': 1, 'examples': 1}, [1])\n").find("2 parameters, as it was") !=
        std::string::npos);
  CHECK(why("  say({'parameters': 2}, [1, 2])\n").find("\"examples\"") != std::string::npos);
  CHECK(why("  say({'parameters': -2})\n").find("says how many") != std::string::npos);
  CHECK_THROWS_WITH_AS(actors::process_member({.command = {"no-such-program"}}, {}),
                       "no-such-program: cannot be started: No such file or directory",
                       std::runtime_error);
  // It begins with one number, and then listens for ever.
  const std::string silent = "printf '{\"parameters\":1}\\n\\0\\0\\0\\0'; cat >/dev/null";
  actors::process_member waits(
      {.command = {"sh", "-c", silent}, .answer_within = std::chrono::seconds(1)}, {});
  CHECK_THROWS_WITH_AS(waits.propose({1}), "sh has not answered within strategy.answer_within",
                       std::runtime_error);
}

TEST_CASE("a program that announces it is asked to save and to restore its state") {
  // Its state is the number of rounds that it has worked; it reports that as its loss.
  const strategy::process counting{
      .command = {"python3", "-c",
                  "import json, sys\n"
                  "out, state = sys.stdout.buffer, b''\n"
                  "for line in sys.stdin.buffer:\n"
                  "  asked = json.loads(line)\n"
                  "  data = sys.stdin.buffer.read(asked.get('bytes', 4 * ('round' in asked)))\n"
                  "  state = {'learn': state + b'\\n', 'restore': data}.get(asked['do'], state)\n"
                  "  said = {'parameters': 1, 'examples': 2, 'loss': len(state), 'saves': True}\n"
                  "  said, data = {'save': ({'bytes': len(state)}, state), 'restore': ({}, b'')}"
                  ".get(asked['do'], (said, bytes(4)))\n"
                  "  out.write(json.dumps(said).encode() + b'\\n' + data)\n"
                  "  out.flush()\n"}};
  actors::process_member first(counting, {});
  CHECK(first.saves());
  (void)first.propose({1});
  (void)first.propose({2});
  optimizers::state written;
  REQUIRE(first.exchange(written));

  actors::process_member second(counting, {});
  optimizers::state read(written.written());
  second.exchange(read);
  CHECK_FALSE(read.broken());
  CHECK(second.worked().value == 4);
  CHECK(second.propose({3}).score == 3);

  auto cut = written.written();
  cut.pop_back();
  optimizers::state too_short(cut);
  second.exchange(too_short);
  CHECK(too_short.broken());
}

TEST_CASE("a program that cannot save is not asked to, keeps its parameters, and is warned of") {
  std::vector<std::string> warnings;
  const auto make = actors::warning_of_unsaved_state(
      [](messages::node_id node) {
        return std::make_unique<actors::process_member>(program("  sys.exit(3)\n"),
                                                        actors::process_place{node, 4, 9});
      },
      [&warnings](const std::string& text) { warnings.push_back(text); });
  optimizers::state written;
  REQUIRE(make({3})->exchange(written));
  const auto other = make({1});
  optimizers::state read(written.written());
  other->exchange(read);
  CHECK_FALSE(read.broken());
  CHECK(other->parameters().values()[0] == 3);
  REQUIRE(warnings.size() == 1);
  CHECK(warnings[0].find("parameters only") != std::string::npos);
}
