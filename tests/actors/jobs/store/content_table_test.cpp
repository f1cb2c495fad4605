#include "actors/jobs/store/content_table.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/store/store_fixture.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::store_testing;

TEST_CASE("the least recently used content makes room, if no job uses it") {
  store_in_a_folder s({.content_bytes_max = 20});
  s.submit("job");  // ten bytes
  for (const char* name : {"a", "b", "a", "c"}) s.put(name, "12345");
  CHECK(s.store.content().read("a", 1, 2) == "23");
  CHECK(fault_of([&] { (void)s.store.content().read("b"); }) == "not_found");
  CHECK(fault_of([&] { s.put("d", "12345678901"); }) == "store_full");
  CHECK(s.store.content().contains("a"));
  CHECK(s.store.content().read(sha256("module")) == "module");
}

TEST_CASE("reading content counts as a use of it") {
  store_in_a_folder s({.content_bytes_max = 10});
  s.put("a", "12345");
  s.put("b", "12345");
  CHECK(s.store.read_content("a") == "12345");
  s.store.maintain(++s.now);
  s.put("c", "12345");
  CHECK(s.store.content().contains("a"));
  CHECK_FALSE(s.store.content().contains("b"));
}

TEST_CASE_FIXTURE(store_in_a_folder, "any slice of content is that part of it") {
  std::string bytes;
  for (int i = 0; bytes.size() < 100'000; ++i) bytes += std::to_string(i) + '\0';
  put("large", bytes);
  put("empty", "");
  for (const std::size_t first : {0, 1, 4095, 50'000, 99'999}) {
    for (const std::size_t size : {0, 1, 5000, 200'000})
      CHECK(store.content().read("large", first, size) == bytes.substr(first, size));
  }
  CHECK(store.content().read("large", 1'000'000, 1).empty());
  CHECK(store.content().read("empty").empty());
}

TEST_CASE_FIXTURE(store_in_a_folder, "content goes with its last job, unless it was put") {
  const auto first = submit("first"), second = submit("second");
  const auto input = sum_job().input_hash;
  put(sha256("module"), "module");
  apply(job_change::finished{first, "first"});
  CHECK(store.content().contains(input));
  apply(job_change::finished{second, "second"});
  CHECK_FALSE(store.content().contains(input));
  CHECK(store.content().evictable_bytes() == 6);
}
