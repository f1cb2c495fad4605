#include "actors/knowledge/replica/replica.hpp"

#include <cmath>
#include <sstream>

#include <doctest/doctest.h>

#include "actors/knowledge/log/ban_record.hpp"
#include "messages/types/random.hpp"
#include "tests/actors/knowledge/replicas.hpp"

using namespace starling::knowledge;
using namespace replica_testing;
using starling::messages::random_source;

namespace {

constexpr std::uint64_t random_names = 8;

std::string padded(std::uint64_t name) {
  return std::to_string(name) + std::string(900, '.');
}

/// Everything that random writes can affect, with exact numbers.
std::string views_of(const replica& agent) {
  std::ostringstream out;
  out << std::hexfloat << agent.statistics().visits;
  for (std::uint64_t i = 0; i < random_names; ++i) {
    for (const action_estimate& one : agent.estimates(std::to_string(i))) {
      out << "\npattern " << i << one.action << one.value << ' ' << one.visits;
    }
    for (const graph_field& one : agent.fields(std::to_string(i))) {
      out << "\nfield " << i << one.entry.time << to_json(one.entry.value).substr(0, 4);
    }
    if (const auto memory = agent.memory(replica_testing::memory_id_of(padded(i)))) {
      out << "\nmemory " << i << ' ' << memory->authors.size();
    }
  }
  return out.str();
}

/// With quotas so small that random writes exceed them.
replica small_replica(std::size_t agent, std::uint64_t incarnation = 1) {
  replica_options options = options_of(agent, incarnation);
  options.quota = {.patterns = 10, .memories = random_names};
  return opened(options);
}

/// All batches that an author signs in three incarnations, those that it replaces included.
std::vector<bytes> random_history(std::size_t author, random_source& random, replica& witness) {
  std::vector<bytes> batches;
  replica agent = small_replica(author);
  for (std::int64_t step = 0; step < 600; ++step) {
    if (step % 200 == 0) {
      replica restarted = small_replica(author, random());
      merge(restarted, agent, at(step));
      agent = std::move(restarted);
      agent.take_new_records();
    }
    const std::string name = std::to_string(random.below(random_names));
    const std::uint64_t other = random.below(random_names);
    if (step % 4 == 0) {
      must(agent.learn(name, other % 2 == 0 ? "a" : "b", random.normal(), std::to_string(other),
                       at(step)));
    } else if (step % 4 == 1) {
      remember(agent, padded(other), at(step));
    } else {
      must(agent.put(name, "f", padded(other), at(step / 50)));
    }
    if (step % 10 != 9) continue;
    must(agent.seal(at(step)));
    for (const new_record& one : agent.take_new_records()) {
      batches.push_back(agent.record_of(one.author, one.position)->bytes);
    }
  }
  REQUIRE(agent.statistics().batches < batches.size());
  merge(witness, agent, at(1000));
  return batches;
}

bytes one_field_batch(std::size_t author, batch content, double time = start_ms, double value = 1) {
  if (content.network.empty()) content.network = "starling";
  if (content.position.sequence == 0) content.position = {1, 1};
  content.entries.fields.push_back({time, "n", "f", value});
  return sign_batch(content, *identity_of(author));
}

}  // namespace

TEST_CASE("any order and repetition of batches gives the same views, also after a ban") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    CAPTURE(seed);
    random_source random(seed);
    replica reference = small_replica(9);
    std::vector<bytes> batches;
    std::string without_last;
    for (std::size_t author = 1; author <= 3; ++author) {
      without_last = views_of(reference);
      for (const bytes& one : random_history(author, random, reference)) {
        batches.insert(batches.end(), 1 + random.below(2), one);
      }
    }
    REQUIRE(views_of(reference) != without_last);
    for (int order = 0; order < 4; ++order) {
      random.shuffle(std::span(batches));
      replica agent = small_replica(0);
      for (const bytes& one : batches) must(offer(agent, one, at(1000)));
      CHECK(views_of(agent) == views_of(reference));
      CHECK(synchronizer(agent).digest() == synchronizer(reference).digest());
      must(agent.ban(id_of(3), "forges"));
      for (const bytes& one : batches) offer(agent, one, at(1000));
      CHECK(views_of(agent) == without_last);
    }
  }
}

TEST_CASE("a merge counts new, changed, known and rejected entries") {
  replica author = opened(1);
  replica agent = opened(0);
  write_sample(author);
  CHECK(merge(agent, author).added == 8);
  must(author.put("doors/east", "open", true, at(5)));
  const merge_counts again = merge(agent, author, at(5));
  CHECK((again.added == 0 && again.changed == 1 && again.known == 8 && again.rejected == 0));

  bytes exported = must(author.export_state(at(5)));
  replica fresh = opened(2);
  CHECK(
      fails(fresh.merge(std::span(exported).first(exported.size() - 1), start), fault::malformed));
  CHECK(fails(fresh.merge({}, start), fault::malformed));
  CHECK(fresh.statistics().batches == 0);
  exported.back() ^= std::byte{1};
  const merge_counts damaged = must(fresh.merge(exported, start));
  CHECK((damaged.added == 8 && damaged.rejected == 1));
  CHECK(fails(damaged.first_rejection, fault::bad_signature));
}

TEST_CASE("a replica rejects bad writes and options, and changes nothing") {
  replica agent = opened(1);
  CHECK(fails(agent.learn("s", "a", std::nan(""), "", start), fault::invalid));
  CHECK(fails(agent.learn("", "a", 1, "", start), fault::invalid));
  CHECK(fails(agent.learn("s", "a", 1, "\xff", start), fault::invalid));
  CHECK(fails(agent.remember("t", std::vector<float>{1, 2}, start), fault::wrong_dimension));
  CHECK(fails(agent.remember("t", std::vector<float>{0, 0, 0}, start), fault::invalid));
  CHECK(fails(agent.remember("t", std::vector<float>{1, HUGE_VALF, 0}, start), fault::invalid));
  CHECK(fails(agent.put("n", "f", HUGE_VAL, start), fault::invalid));
  CHECK(fails(agent.put_dated({start_ms + 1, "n", "f", true}, start), fault::future_time));
  CHECK(fails(agent.ban(id_of(0), ""), fault::invalid));
  CHECK(fails(agent.learn("s", "a", 1, "", at(86'401'000)), fault::not_authorised));
  CHECK(agent.statistics().authors == 0);

  replica_options options = options_of(1);
  options.invitation = invitation_of(1, "reader");
  CHECK(fails(replica::open(options, start), fault::not_authorised));
  options.discount = 1;
  CHECK(fails(replica::open(options, start), fault::invalid));
}

TEST_CASE("only the coordinator and the holders of its tickets may write") {
  replica agent = opened(1);
  const auto rejects = [&](const batch& content) {
    return fails(offer(agent, one_field_batch(2, content)), fault::not_authorised);
  };
  CHECK(rejects({}));
  CHECK(rejects({.invitation = invitation_of(3)}));
  CHECK(rejects({.invitation = invitation_of(2, "scout", 3)}));
  CHECK(rejects({.invitation = invitation_of(2, "reader")}));
  CHECK(rejects({.network = "other", .invitation = invitation_of(2)}));
  CHECK(rejects({.invitation = invitation_of(2), .time_ms = 1'800'086'400'001}));
  CHECK(shown(agent, "n", "f") == "absent");
  CHECK_FALSE(offer(agent, one_field_batch(2, {.invitation = invitation_of(2, "worker:gpu")})));
  CHECK_FALSE(offer(agent, one_field_batch(0, {})));

  replica_options options = options_of(3);
  options.embedder = "another";
  replica stranger = opened(options);
  remember(stranger, "text");
  CHECK(fails(merge(agent, stranger).first_rejection, fault::wrong_dimension));
  options.authors_max = 2;
  replica crowded = opened(options);
  CHECK(fails(merge(crowded, agent).first_rejection, fault::quota_exceeded));
}

TEST_CASE("a coordinator's ban spreads, and that of another agent stays with it") {
  replica coordinator = opened(0);
  replica agent = opened(1);
  replica forger = opened(2);
  const memory_id id = remember(forger, "forged");
  merge(agent, forger);
  merge(coordinator, forger);
  CHECK(agent.take_changes().memories.at(0).added);
  must(agent.ban(id_of(2), "spam"));
  CHECK_FALSE(agent.take_changes().memories.at(0).added);
  merge(coordinator, agent);
  merge_counts counts;
  const bytes unauthorised = sign_ban({"starling", id_of(2), ""}, *identity_of(1));
  CHECK(fails(coordinator.accept(record_kind::ban, unauthorised, 0, start, counts),
              fault::not_authorised));
  CHECK(coordinator.memory(id));

  must(coordinator.ban(id_of(2), "forges\x1b"));
  merge(agent, coordinator);
  CHECK(agent.bans().at(0).shared);
  CHECK(agent.bans().at(0).reason.find('\x1b') == std::string::npos);
  merge(forger, agent);
  CHECK_FALSE(forger.memory(id));
  CHECK(fails(forger.learn("s", "a", 1, "", start), fault::banned));
}

TEST_CASE("old patterns make room with a warning; a memory or field too many is an error") {
  replica_options options = options_of(1);
  options.quota = {.patterns = 2, .fields = 2, .bytes = 5000};
  replica agent = opened(options);
  for (const char* state : {"a", "b", "a", "c"}) must(agent.learn(state, "x", 1, "", start));
  CHECK((agent.best("a") && !agent.best("b") && agent.best("c")));
  for (const char* name : {"f", "g", "g"}) must(agent.put("n", name, true, start));
  CHECK(fails(agent.put("n", "h", true, start), fault::quota_exceeded));
  CHECK(fails(agent.put("n", "f", std::string(5000, 'x'), start), fault::quota_exceeded));

  options.identity = identity_of(0);
  options.invitation.reset();
  replica other = opened(options);
  for (std::uint64_t i = 0; i < 5; ++i) {
    const memory_id id = remember(agent, padded(i));
    CHECK(agent.authors().at(0).bytes <= 5000);
    merge(other, agent, at(1));
    CHECK(must(other.vector_of(id)) == std::vector<float>{1, 2, 3});
  }
  CHECK(
      fails(agent.remember(padded(5), std::vector<float>{1, 2, 3}, start), fault::quota_exceeded));
  CHECK(other.memory(replica_testing::memory_id_of(padded(0))));
  CHECK_FALSE(agent.take_changes().warnings.empty());
  CHECK(other.authors().at(0).bytes == agent.authors().at(0).bytes);
  CHECK(shown(other, "n", "f") == "true");
}

TEST_CASE("snapshots bound the bytes of a log and the number of incarnations") {
  replica agent = opened(1);
  for (std::int64_t i = 0; i < 600; ++i) {
    must(agent.learn("s", "a", 1, "", at(i)));
    must(agent.seal(at(i)));
    REQUIRE(agent.statistics().log_bytes < 67'000);
  }
  for (std::uint64_t incarnation = 2; incarnation < 50; ++incarnation) {
    replica restarted = opened(1, incarnation);
    merge(restarted, agent);
    agent = std::move(restarted);
    must(agent.learn("s", "a", 1, "", start));
    REQUIRE(agent.heads().size() <= 33);
  }
  CHECK(agent.best("s")->visits == 648);
}

TEST_CASE("the later field wins, a future one waits, and watchers see each change once") {
  replica agent = opened(1);
  agent.watch_graph(true);
  const auto changed = [&] {
    std::string values;
    for (const field_entry& one : agent.take_changes().fields) values += to_json(one.value);
    return values;
  };
  must(agent.put("n", "f", 7.0, start));
  must(offer(agent, one_field_batch(0, {}, start_ms - 1, 9)));
  CHECK(changed() == "7");
  // Agent 2's clock is ahead.
  for (const int i : {3, 1, 2}) {
    const batch content{.invitation = invitation_of(2),
                        .position = {static_cast<std::uint64_t>(i), 1}};
    must(offer(agent, one_field_batch(2, content, start_ms + 100 * i, i)));
  }
  CHECK(changed().empty());
  CHECK(agent.statistics().waiting_fields == 1);
  for (const char* expected : {"1", "2", "3"}) {
    agent.advance(agent.next_deadline().value());
    CHECK(changed() == expected);
  }
  CHECK_FALSE(agent.next_deadline());
  must(agent.ban(id_of(2), ""));
  CHECK(changed() == "7");
  // A write wins over what its author sees, even if the clock stands still or goes back.
  for (const double value : {5.0, 4.0}) must(agent.put("n", "f", value, at(-5000)));
  CHECK(shown(agent, "n", "f") == "4");
}
