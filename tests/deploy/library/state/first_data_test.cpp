#include "deploy/library/state/first_data.hpp"

#include <doctest/doctest.h>

#include "deploy/library/state/swarm_identity.hpp"

using namespace starling;
using deploy::first_swarm_identity;
using deploy::swarm_identity;
using deploy::with_data_as_at_first;

namespace {

swarm_options with(dataset::options data) {
  swarm_options o;
  o.data = std::move(data);
  return o;
}

}  // namespace

TEST_CASE("first data: a table was read as it stands, and is another swarm when it is scaled") {
  const auto now = with(dataset::csv{.path = "/data/leaves.csv", .label = "kind"});
  const auto then = with_data_as_at_first(now);
  const auto& table = std::get<dataset::csv>(then.data);
  CHECK(table.scale == dataset::scaling::none);
  CHECK(table.label == "kind");
  CHECK(first_swarm_identity(then) != first_swarm_identity(now));
  CHECK(swarm_identity(then) != swarm_identity(now));
}

TEST_CASE("first data: a checkpoint of the first release names a table without the later keys") {
  // Written by that release for a swarm with this table, this model and otherwise the defaults.
  auto then = with_data_as_at_first(with(dataset::csv{.path = "/tmp/leaves.csv"}));
  then.model = model::softmax{};
  CHECK(first_swarm_identity(then) ==
        "11af12f2a99532bb4271e6153ae9b7aa6604af07a6531a0bf3d5b4337c7408ee");
}

TEST_CASE("first data: digits and MNIST's files are read as ever") {
  for (const auto& data : {dataset::options(dataset::digits{}), dataset::options(dataset::idx{})}) {
    const auto now = with(data);
    CHECK(first_swarm_identity(with_data_as_at_first(now)) == first_swarm_identity(now));
  }
}

TEST_CASE("first data: a checkpoint whose split followed file names is known by its identity") {
  const auto now = with(dataset::csv{.path = "/data/site-{node}.csv"});
  const auto earlier = deploy::earlier_readings(now).front();
  CHECK(earlier.options.split_by_file_name);
  CHECK(std::get<dataset::csv>(earlier.options.data).verbatim);
  CHECK(earlier.remark.find("names of the sites' files") != std::string::npos);
  CHECK(swarm_identity(earlier.options) != swarm_identity(now));
}
