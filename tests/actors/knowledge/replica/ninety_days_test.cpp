// Twenty agents on virtual time, against a model that only counts observations and lists texts.
#include <doctest/doctest.h>

#include "tests/actors/knowledge/replicas.hpp"

using namespace starling;
using namespace starling::knowledge;
using namespace replica_testing;

namespace {

struct copyable_folder : record_store {
  std::map<record_kind, std::map<replica_testing::bytes, replica_testing::bytes>> records;

  status put(record_kind kind, bytes key, bytes value) override {
    records[kind][{key.begin(), key.end()}].assign(value.begin(), value.end());
    return {};
  }
  status erase(record_kind kind, bytes key) override {
    records[kind].erase(std::vector(key.begin(), key.end()));
    return {};
  }
  status erase_all(record_kind kind) override {
    records.erase(kind);
    return {};
  }
  messages::result<std::vector<std::byte>, error> read(record_kind kind, bytes key,
                                                       std::size_t offset,
                                                       std::size_t size) override {
    const auto found = records[kind].find({key.begin(), key.end()});
    auto part = found == records[kind].end() ? bytes() : bytes(found->second).subspan(offset);
    part = part.first(std::min(size, part.size()));
    return std::vector(part.begin(), part.end());
  }
  messages::result<std::vector<std::vector<std::byte>>, error> keys(record_kind kind) override {
    std::vector<std::vector<std::byte>> all;
    for (const auto& one : records[kind]) all.push_back(one.first);
    return all;
  }
  [[nodiscard]] std::string content() const {
    std::string all;
    for (const auto& kind : records) {
      for (const auto& one : kind.second)
        all.append(reinterpret_cast<const char*>(one.second.data()), one.second.size());
    }
    return all;
  }
};

/// Keeps every batch alive, so that the shared verifier checks each signature once.
struct keeping_verifier : batch_verifier {
  std::set<shared_batch> kept;
  messages::result<shared_batch, error> verify(std::span<const std::byte> content,
                                               const batch_hash& hash) override {
    auto verified = shared_verifier()->verify(content, hash);
    if (verified) kept.insert(*verified);
    return verified;
  }
};

struct device {
  std::size_t agent = 0;  ///< 0 is the coordinator, and 1 the liar.
  std::size_t key = 0;
  std::shared_ptr<copyable_folder> folder = std::make_shared<copyable_folder>();
  std::optional<copyable_folder> backup{};
  std::optional<messages::peer_invitation> ticket{};
  std::optional<replica> logs{};
  int offline_until = 0;
};

struct long_lived_swarm {
  messages::random_source random;
  std::deque<device> devices{};
  std::shared_ptr<keeping_verifier> verifier = std::make_shared<keeping_verifier>();
  wall_time now = start;
  int day = 0;
  std::size_t next_key = 100;
  bytes leaked{};
  // The reference model.
  std::map<std::string, std::uint64_t> visits{};
  std::map<std::string, std::size_t> author_of{};
  std::set<std::string> forgotten{};

  wall_time tick() { return now += std::chrono::seconds(1); }
  replica& hub() { return *devices[0].logs; }

  /// A ticket lasts three days.
  void restart(device& one, bool renews, bool changes_key = false) {
    replica_options options{.incarnation = random(),
                            .byzantine = 1,
                            .dimension = 3,
                            .store = one.folder,
                            .verifier = verifier};
    if (changes_key) {
      options.former_identity = identity_of(std::exchange(one.key, next_key++));
      options.former_invitation = one.ticket;
    }
    options.identity = identity_of(one.key);
    if (renews)
      one.ticket = actors::issue_invitation(
          *hub().options().identity,
          {.role = "scout", .expires = start + std::chrono::days(day + 3)}, options.identity->id());
    options.invitation = one.ticket;
    if (one.agent == 0) options.coordinators = {options.identity->id()};
    one.logs.emplace(must(replica::open(options, tick())));
  }

  void sync(device& one) {
    if (one.ticket->expires_seconds <=
            (start + std::chrono::days(day)).time_since_epoch().count() ||
        one.ticket->inviter != hub().options().identity->signing().public_key())
      restart(one, true);
    std::array ends{synchronizer(hub()), synchronizer(*one.logs)};
    for (auto& end : ends) end.connect(1);
    for (int interval = 0; interval == 0 || ends[0].digest() != ends[1].digest(); ++interval) {
      REQUIRE(interval < 5);
      for (auto& end : ends) must(end.tick(tick()));
      for (std::size_t turn = 0; turn < 16; ++turn) {
        for (const auto& message : ends[turn % 2].take_messages())
          ends[1 - turn % 2].receive(1, message.bytes, now);
      }
    }
  }

  void forget_one(device& one) {
    const auto all = one.logs->memories(
        {.authors = one.agent == 0 ? std::vector<author_id>() : std::vector{id_of(one.key)}});
    if (all.empty()) return;
    const auto& chosen = all[random.below(all.size())];
    must(one.logs->forget({&chosen.id, 1}, tick()));
    author_of.erase(chosen.text);
    forgotten.insert(chosen.text);
  }

  /// The better action changes on day 60, and the liar always praises the other.
  void work(device& one) {
    for (const std::string action : {"early", "late"}) {
      const double truth = (action == "early") == (day < 60) ? 1 : -1;
      must(one.logs->learn("s", action, one.agent == 1 ? -1e9 * truth : truth, "", tick()));
      ++visits[action];
    }
    if (random.below(6) == 0) {
      const auto text = '<' + std::to_string(random()) + '>';
      remember(*one.logs, text, tick());
      author_of[text] = one.agent;
    }
    if (random.below(20) == 0) forget_one(one);
  }

  /// It forges a tombstone for another's memory, and passes on a state from before some forgetting.
  void lie() {
    for (const auto& one : hub().memories({.count = 1})) {
      if (one.author == id_of(1)) continue;
      batch forged{.network = "starling",
                   .invitation = devices[1].ticket,
                   .position = {random() & integer_max, 1}};
      forged.entries.fields.push_back(
          {0, "$starling/forgotten", messages::to_hex(one.id.bytes()), 9e15});
      offer(hub(), sign_batch(forged, *identity_of(1)), tick());
    }
    if (!leaked.empty()) {
      must(hub().merge(leaked, tick()));
      must(devices[2 + random.below(19)].logs->merge(leaked, tick()));
    }
    leaked = must(hub().export_state(tick()));
  }

  /// Agents up to 10 keep their keys, and are copied and restored. The others also get new keys.
  void change(device& one) {
    const auto event = random.below(24);
    if (event == 0) one.offline_until = day + 2 + static_cast<int>(random.below(12));
    if (one.agent > 10) {
      if (event == 1) restart(one, true, true);
      return;
    }
    if (event == 1) one.backup = *one.folder;
    if (event == 2 && one.backup) {
      *one.folder = *one.backup;
      restart(one, true);
    }
    if (event == 3 && devices.size() < 26)
      restart(devices.emplace_back(
                  device{one.agent, one.key, std::make_shared<copyable_folder>(*one.folder)}),
              true);
  }

  void check_against_model() {
    for (int pass = 0; pass < 3; ++pass) {
      for (auto& one : devices) {
        if (one.agent > 0) sync(one);
      }
    }
    std::map<author_id, std::size_t> agents;
    for (const auto& one : devices) agents[id_of(one.key)] = one.agent;
    for (auto& one : devices) {
      CAPTURE(one.agent);
      const auto best = one.logs->best("s").value();
      REQUIRE(best == hub().best("s"));
      REQUIRE(best.action == (day < 60 ? "early" : "late"));
      REQUIRE(best.authors == 20);
      REQUIRE(one.logs->statistics().visits == visits["early"] + visits["late"]);
      std::map<std::string, std::size_t> held;
      for (const auto& memory : one.logs->memories({}))
        held[memory.text] = agents.at(memory.author);
      REQUIRE(held == author_of);
      const auto disk = one.folder->content();
      REQUIRE(std::ranges::none_of(forgotten,
                                   [&](const auto& text) { return disk.find(text) != disk.npos; }));
      REQUIRE(one.logs->bans().empty());
    }
  }

  void run() {
    for (std::size_t i = 0; i <= 20; ++i) restart(devices.emplace_back(device{i, i}), i > 0);
    for (; day < 90; ++day) {
      CAPTURE(day);
      now = start + std::chrono::days(day);
      if (day == 45) {
        devices[0] = {0, next_key++};
        restart(devices[0], false);
      }
      for (std::size_t i = 1; i < devices.size(); ++i) {
        work(devices[i]);
        if (devices[i].offline_until > day) {
          if (random.below(4) == 0) restart(devices[i], false);
          continue;
        }
        sync(devices[i]);
        change(devices[i]);
      }
      if (day % 3 == 0) forget_one(devices[0]);
      if (day % 7 == 0) lie();
      if (day % 15 == 14) check_against_model();
    }
  }
};

}  // namespace

TEST_CASE("twenty agents stay right for ninety days of renewals, copies, partitions and lies") {
  long_lived_swarm swarm{messages::random_source(1)};
  swarm.run();
  CHECK(swarm.forgotten.size() > 50);
  CHECK(swarm.devices.size() == 26);
}
