#include "deploy/jobs/queue/job_queue.hpp"

#include <doctest/doctest.h>

#include <thread>

#include "actors/system/passing_folder_driver.hpp"
#include "deploy/jobs/shares.hpp"
#include "messages/types/random.hpp"
#include "tests/support/places.hpp"

using namespace starling;
using namespace starling::deploy;

namespace {

struct queue_on_virtual_time {
  actors::passing_folder folder;
  database file{folder.path() / "jobs"};
  std::int64_t now = 1'000'000;

  job_queue queue() { return {file, {}, now}; }
  void report(const std::string& member) {
    queue().report({member, "s"},
                   {{"free_mb", 10}, {"cpu_percent", 0}, {"capabilities", web_json::array()}});
  }
  void submit(const std::string& id, job what = {}, const std::vector<std::int32_t>& items = {1}) {
    what.wasm = "module";
    complete(what.dataset(items));
    queue().submit(id, what);
  }
  web_json claim(const std::string& member) {
    const auto next = queue().claim({member, "s"});
    return next ? next->first : web_json();
  }
  bool answer(web_json shard, char sum) {
    const std::string output{sum, 0, 0, 0};
    shard.update({{"signer", shard.at("member")},
                  {"status", "ok"},
                  {"output_hash", sha256(output)},
                  {"task_hash", sha256(as_text(shard["task"]))}});
    return queue().answer(shard, shard, output);
  }
};

}  // namespace

TEST_CASE("each item is in one shard, none is empty, and each has its share: 10,000 cases") {
  messages::random_source random(1);
  for (int turn = 0; turn < 10'000; ++turn) {
    std::vector<double> weights(1 + random.below(40));
    for (auto& w : weights)
      w = carrying_weight(random.below(3) == 0 ? 0 : random.uniform(0, 1e5),
                          random.uniform(0, 100));
    const auto items = random.below(std::uint64_t{1} << random.below(24));
    const auto shares = shares_by_weight(items, weights);
    const double whole = std::reduce(weights.begin(), weights.end());
    REQUIRE(std::reduce(shares.begin(), shares.end()) == items);
    for (std::size_t i = 0; i < shares.size(); ++i) {
      REQUIRE((shares[i] > 0 && shares[i] <= items));
      if (whole > 0)
        REQUIRE(std::abs(static_cast<double>(shares[i] - 1) -
                         static_cast<double>(items - shares.size()) * weights[i] / whole) <= 1.001);
    }
  }
}

TEST_CASE_FIXTURE(queue_on_virtual_time,
                  "a silent member's shard moves within 18 s and never back") {
  submit("job");
  report("a");
  const auto first = claim("a");
  for (int second = 1; second <= 17; ++second) {
    now += 1000;
    report("b");
    queue().tend();
    CHECK(claim("b").is_null() == (second < 17));
  }
  const auto second = claim("b");
  queue().lose({"b", "s"});
  report("a");
  CHECK(claim("a").is_null());
  CHECK(answer(first, 5));
  CHECK_FALSE(answer(first, 5));
  CHECK_FALSE(answer(second, 5));
  CHECK(queue().status("job")["total_sum"] == 5);
}

TEST_CASE_FIXTURE(queue_on_virtual_time, "a shard that kills eight workers is given up") {
  submit("job");
  for (std::string member = "a"; member < "i"; ++member[0]) {
    report(member);
    REQUIRE_FALSE(claim(member).is_null());
    queue().lose({member, "s"});
  }
  CHECK(queue().status("job")["breakdown"][0]["status"] == "workers_lost");
}

TEST_CASE_FIXTURE(queue_on_virtual_time,
                  "of five who claim at once through five gateways one runs") {
  report("busy");
  submit("job");
  for (const char* member : {"a", "b", "c", "d", "e"}) report(member);
  CHECK(claim("a").is_null());
  std::atomic<int> claims = 0;
  std::vector<std::jthread> gateways;
  for (const char* member : {"a", "b", "c", "d", "e"}) {
    gateways.emplace_back([&, member] {
      database own(folder.path() / "jobs");
      own.transaction([&] {
        claims += job_queue(own, {}, now + 2000).claim({member, "s"}).has_value();
      });
    });
  }
  gateways.clear();
  CHECK(claims == 1);
}

TEST_CASE_FIXTURE(queue_on_virtual_time,
                  "where two differ a third decides, and who differs loses") {
  submit("job", {.redundancy = 2});
  report("a");
  CHECK(claim("a").is_null());
  report("b");
  answer(claim("a"), 1);
  answer(claim("b"), 2);
  CHECK_FALSE(queue().has_finished("job"));
  report("c");
  answer(claim("c"), 2);
  CHECK(queue().status("job")["total_sum"] == 2);
  submit("next", {}, std::vector<std::int32_t>(103));
  CHECK(claim("a")["items"] == 21);
}

TEST_CASE_FIXTURE(queue_on_virtual_time,
                  "10,000 jobs are swept after 300 s, unless they are kept") {
  report("a");
  file.transaction([&] {
    for (int i = 0; i < 10'000; ++i) {
      submit(std::to_string(i), {.keep = i == 7}, std::vector(1000, i));
      answer(claim("a"), 1);
    }
  });
  for (const auto& [later, left] : {std::pair(299'999, 10'000), {1, 1}}) {
    now += later;
    queue().tend();
    CHECK(queue().counts()["completed"] == left);
  }
  file.flush();
  CHECK(file_size(folder.path() / "jobs") < 200'000);
}

TEST_CASE_FIXTURE(queue_on_virtual_time,
                  "the least recently used content makes room, if no job uses it") {
  submit("job");  // ten bytes
  for (const char* name : {"a", "b", "a", "c"})
    content_store{file, ++now}.put(name, "12345", true, 20);
  CHECK(queue().store.read("a", 1, 2) == "23");
  CHECK_THROWS_AS(queue().store.read("b"), http_error);
  CHECK_THROWS_AS(queue().store.put("d", "12345678901", true, 20), http_error);
  CHECK(queue().store.read(sha256("module")) == "module");
}

TEST_CASE("a queue of format version 1 opens") {
  const actors::passing_folder folder;
  copy_file(support::source_folder() / "tests/deploy/jobs/queue/version1.sqlite",
            folder.path() / "jobs");
  database file(folder.path() / "jobs");
  CHECK(job_queue(file, {}, 0).status("76c7cdbbc0bb2da5b693edf5")["total_sum"] == 78498);
}
