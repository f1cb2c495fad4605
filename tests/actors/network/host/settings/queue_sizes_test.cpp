#include "actors/network/host/settings/queue_sizes.hpp"

#include <doctest/doctest.h>

#include "actors/network/host/settings/host_counters.hpp"

using starling::actors::queue_sizes_for;

TEST_CASE("queues and caches hold a model of any size, whatever hosts.queue_max says") {
  constexpr std::size_t mebibyte = std::size_t{1} << 20U;
  for (const std::size_t model : {mebibyte, 135 * mebibyte, 3000 * mebibyte}) {
    for (const std::size_t senders : {0U, 1U, 5U, 100U}) {
      const auto sizes = queue_sizes_for(model, senders, mebibyte);
      CHECK(sizes.queue >= 3 * senders * model);
      CHECK(sizes.queue > model);
      CHECK(sizes.cache >= 2 * model);
      CHECK(sizes.cache <= 8 * model);
    }
  }
  CHECK(queue_sizes_for(2 * mebibyte, 5, 128 * mebibyte).queue == 128 * mebibyte);
  CHECK(queue_sizes_for(2 * mebibyte, 5, 128 * mebibyte).cache == 30 * mebibyte);
  CHECK(queue_sizes_for(0, 5, 128 * mebibyte).cache == 128 * mebibyte);
}

TEST_CASE("without a dimension, a shard list tells the size of the model") {
  starling::actors::plan run;
  run.between_hosts = std::make_shared<starling::actors::host_counters>();
  starling::messages::shard_list list;
  list.elements = 1000;
  note_model_size(run, list);
  note_model_size(run, starling::messages::heartbeat{});
  CHECK(model_bytes_of(run) == 4000);
}
