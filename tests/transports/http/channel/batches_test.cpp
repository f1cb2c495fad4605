#include "transports/http/channel/batches.hpp"

#include <doctest/doctest.h>

#include "messages/types/random.hpp"

using namespace starling::transports;
using frame_bytes = std::vector<std::byte>;

TEST_CASE("a batch is frames behind their lengths, and then the goodbye") {
  send_queue queue({100}, {1000});
  batch_writer writer;
  CHECK(writer.next(queue, false).empty());
  queue.offer(frame_bytes{std::byte{'a'}, std::byte{'b'}});
  queue.offer(frame_bytes{});
  CHECK(writer.next(queue, true) == std::string("\2\0\0\0ab\0\0\0\0\xff\xff\xff\xff", 14));
  CHECK(writer.finished());
  CHECK(writer.next(queue, true).empty());
}

TEST_CASE("frames of any size arrive unchanged in batches of a bounded size") {
  starling::messages::random_source random(1);
  send_queue queue({4 * batch_bytes_max}, {1 << 30});
  std::vector<frame_bytes> sent;
  for (std::size_t size = batch_bytes_max - 9; size <= batch_bytes_max + 1; ++size)
    sent.emplace_back(size, static_cast<std::byte>(size));
  for (int i = 0; i < 40; ++i) {
    auto& frame = sent.emplace_back(random.below(i % 8 == 0 ? 3 * batch_bytes_max : 10));
    for (auto& byte : frame) byte = static_cast<std::byte>(random());
  }
  for (const auto& frame : sent) REQUIRE(queue.offer(frame) == send_status::accepted);

  batch_writer writer;
  batch_reader reader({4 * batch_bytes_max});
  std::vector<frame_bytes> received;
  auto found = batch_reader::found::nothing;
  while (!writer.finished()) {
    const auto batch = writer.next(queue, true);
    REQUIRE((!batch.empty() && batch.size() <= batch_bytes_max));
    reader.append(batch);
    for (frame_bytes frame; (found = reader.next(frame)) == batch_reader::found::frame;)
      received.push_back(frame);
  }
  CHECK(found == batch_reader::found::goodbye);
  CHECK((received == sent));
}

TEST_CASE("a length above the limit is rejected before its bytes come") {
  batch_reader reader({2});
  frame_bytes frame;
  reader.append({"\3\0\0", 3});
  CHECK(reader.next(frame) == batch_reader::found::nothing);
  reader.append({"\0", 1});
  CHECK(reader.next(frame) == batch_reader::found::too_long);
}
