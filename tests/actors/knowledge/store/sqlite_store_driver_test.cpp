#include "actors/knowledge/store/sqlite_store_driver.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <fstream>
#include <iterator>

#include <doctest/doctest.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "messages/types/text_bytes.hpp"
#include "tests/actors/knowledge/replicas.hpp"
#include "tests/support/places.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling::knowledge;
using namespace replica_testing;
namespace fs = std::filesystem;

namespace {

replica_options stored_in(const fs::path& folder, std::uint64_t incarnation) {
  replica_options options = options_of(1, incarnation);
  options.store = must(open_store(folder));
  return options;
}

fs::path sample(const std::string& name) {
  return support::source_folder() / "tests/actors/knowledge/samples" / name;
}

std::string content_of(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

void check_sample(replica& agent) {
  agent.advance(at(1));
  CHECK(agent.best("slow_query").value().value == 0.8 + 0.95);
  const memory_id id = replica_testing::memory_id_of("The east door sticks");
  CHECK(must(agent.vector_of(id)) == std::vector<float>{1, 2, 3});
  std::string values;
  for (const graph_field& one : agent.fields("doors/east")) values += to_json(one.entry.value);
  CHECK(values == R"(null"Tür"false{"#":"rooms/hall"}0.9)");
}

/// Makes three writes a step and acknowledges each step, until it is killed.
[[noreturn]] void write_until_killed(const fs::path& folder, std::uint64_t run, int pipe) {
  try {
    replica agent = opened(stored_in(folder, run));
    for (std::int64_t step = 0;; ++step) {
      const std::string name = std::to_string(run) + '/' + std::to_string(step);
      must(agent.learn(name, "a", 1, "", start));
      remember(agent, name);
      // Large, so that snapshots are frequent.
      must(agent.put("n", std::to_string(run), std::string(20'000, 'x'), at(step)));
      if (::write(pipe, ".", 1) != 1) break;
      if (step % 3 == 2) must(agent.seal(at(step)));
    }
  } catch (const std::exception&) {
    ::_exit(2);
  }
  ::_exit(1);
}

}  // namespace

TEST_CASE("a killed agent loses no write whose call has returned") {
  const support::scratch_folder folder;
  std::vector<std::string> acknowledged;
  for (std::uint64_t run = 1; run <= 12; ++run) {
    std::array<int, 2> ends{};
    REQUIRE(::pipe(ends.data()) == 0);
    const pid_t child = ::fork();
    REQUIRE(child >= 0);
    if (child == 0) write_until_killed(folder.path(), run, ends[1]);
    ::close(ends[1]);
    std::size_t steps = 0;
    for (char mark = 0; ::read(ends[0], &mark, 1) == 1;) {
      acknowledged.push_back(std::to_string(run) + '/' + std::to_string(steps));
      if (++steps == 2 * run) ::kill(child, SIGKILL);
    }
    ::close(ends[0]);
    int how = 0;
    ::waitpid(child, &how, 0);
    REQUIRE(WIFSIGNALED(how));
    const replica agent = opened(stored_in(folder.path(), 100));
    CHECK(agent.loaded().rejected == 0);
    CHECK(agent.statistics().fields == run);
    for (const std::string& name : acknowledged) {
      REQUIRE((agent.best(name) && agent.memory(replica_testing::memory_id_of(name))));
    }
  }
}

TEST_CASE("a write that the disk cannot take is an error, and the agent continues afterwards") {
  const support::scratch_folder folder;
  {
    replica agent = opened(stored_in(folder.path(), 1));
    write_sample(agent);
    rlimit before{};
    REQUIRE(::getrlimit(RLIMIT_FSIZE, &before) == 0);
    const rlimit full{0, before.rlim_max};
    const auto handler = std::signal(SIGXFSZ, SIG_IGN);
    ::setrlimit(RLIMIT_FSIZE, &full);
    const status learned = agent.learn("lost", "a", 1, "", start);
    const status sealed = agent.seal(start);
    ::setrlimit(RLIMIT_FSIZE, &before);
    std::signal(SIGXFSZ, handler);
    CHECK(fails(learned, fault::storage));
    CHECK(fails(sealed, fault::storage));
    CHECK(agent.heads().empty());
    CHECK_FALSE(agent.best("lost"));
    must(agent.seal(start));
  }
  replica agent = opened(stored_in(folder.path(), 2));
  check_sample(agent);
}

TEST_CASE("the samples of format 1 are read, and an export still has the sample's bytes") {
  const std::string exported = content_of(sample("state-1.bin"));
  replica reader = opened(0);
  CHECK(must(reader.merge(starling::messages::bytes_of(exported), start)).added == 8);
  check_sample(reader);
  replica writer = opened(1);
  write_sample(writer);
  CHECK(
      std::ranges::equal(must(writer.export_state(start)), starling::messages::bytes_of(exported)));

  const support::scratch_folder folder;
  folder.write("knowledge.sqlite", content_of(sample("folder-1.sqlite")));
  replica agent = opened(stored_in(folder.path(), 2));
  check_sample(agent);
  CHECK(agent.memory(replica_testing::memory_id_of("not signed yet")));
  CHECK(agent.bans().at(0).author == id_of(2));
}

TEST_CASE("an unsigned pattern counts once when its folder passes to another key and back") {
  const support::scratch_folder folder;
  {
    replica member = opened(stored_in(folder.path(), 1));
    must(member.learn("s", "a", 1, "", at(1)));
    must(member.seal(at(1)));
    must(member.learn("s", "a", 1, "", at(2)));
  }
  {
    replica alone = opened(replica_options{
        .identity = identity_of(7), .dimension = 3, .store = must(open_store(folder.path()))});
    CHECK(alone.best("s").value().visits == 2);
    must(alone.learn("s", "a", 1, "", at(3)));
  }
  CHECK(opened(stored_in(folder.path(), 2)).best("s").value().visits == 3);
}

TEST_CASE("what an agent wrote alone joins the swarm with it") {
  const support::scratch_folder folder;
  {
    replica alone = opened(replica_options{
        .identity = identity_of(7), .dimension = 3, .store = must(open_store(folder.path()))});
    write_sample(alone);
    must(alone.seal(start));
    must(alone.learn("fast", "wait", 1, "", start));
  }
  replica joined = opened(stored_in(folder.path(), 1));
  replica coordinator = opened(0);
  CHECK(merge(coordinator, joined).rejected == 0);
  check_sample(coordinator);
  CHECK(coordinator.best("fast")->visits == 2);
  CHECK(coordinator.statistics().authors == 1);
}

TEST_CASE(
    "a folder is rejected unchanged if it is in use, foreign, newer or of another dimension") {
  const support::scratch_folder folder;
  const auto rejection = [&] {
    const auto store = open_store(folder.path());
    return store ? "" : store.error().message;
  };
  {
    replica agent = opened(stored_in(folder.path(), 1));
    write_sample(agent);
    CHECK(rejection().find("is in use") != std::string::npos);
    CHECK(fs::status(folder.path() / "knowledge.sqlite").permissions() ==
          (fs::perms::owner_read | fs::perms::owner_write));
  }
  for (std::uint64_t incarnation = 2; incarnation <= 3; ++incarnation) {
    replica_options options = stored_in(folder.path(), incarnation);
    options.dimension = 4;
    CHECK(fails(replica::open(options, start), fault::wrong_dimension));
    options.dimension = 3;
    replica agent = opened(options);
    check_sample(agent);
    must(agent.seal(start));
  }
  std::string newer = folder.text("knowledge.sqlite");
  newer.at(63) = 2;  // The last byte of SQLite's user_version.
  folder.write("knowledge.sqlite", newer);
  CHECK(rejection().find("has format 2") != std::string::npos);
  CHECK(folder.text("knowledge.sqlite") == newer);
  folder.write("knowledge.sqlite", "some notes of the user");
  CHECK(rejection().find("is not an agent's store") != std::string::npos);
  CHECK(folder.text("knowledge.sqlite") == "some notes of the user");
  CHECK(fails(open_store(folder.path() / "knowledge.sqlite"), fault::storage));
}

TEST_CASE("the sample with a history, metadata, a tombstone and a redaction is read") {
  replica reader = opened(2);
  const auto exported = content_of(sample("state-1-redacted.bin"));
  CHECK(must(reader.merge(starling::messages::bytes_of(exported), at(9))).rejected == 0);
  const auto memories = reader.memories({});
  REQUIRE(memories.size() == 1);
  CHECK(memories[0].author == id_of(1));
  CHECK(memories[0].metadata == memory_metadata{{"topic", std::string("db")}});
  CHECK(reader.statistics().visits == 2);
}
