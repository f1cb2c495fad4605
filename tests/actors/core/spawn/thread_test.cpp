#include <doctest/doctest.h>

#include <latch>
#include <stdexcept>

#include "actors/core/jury/thread_workers_driver.hpp"
#include "messages/threads/thread_driver.hpp"

using namespace starling;
using messages::after_failure;

TEST_CASE("a thread that throws is restarted or ends, as its handler says") {
  int runs = 0;
  std::string texts;
  const auto handler = [&](const std::exception_ptr& problem) {
    texts += messages::text_of(problem);
    return runs < 3 ? after_failure::restart : after_failure::end;
  };
  messages::start_thread(handler, [&] { throw std::runtime_error(std::to_string(++runs)); }).join();
  CHECK(texts == "123");

  messages::first_failure failure;
  messages::start_thread(messages::record_in(failure), [] { throw std::bad_alloc(); }).join();
  CHECK_THROWS_AS(failure.rethrow_if_any(), std::bad_alloc);
}

TEST_CASE("the exception of a part reaches the caller from whichever thread") {
  const actors::thread_workers workers(2);
  for (const std::size_t failing : {0U, 1U}) {
    std::latch both_begun(2);
    const auto part = [&](std::size_t number) {
      both_begun.arrive_and_wait();
      if (number == failing) throw std::bad_alloc();
    };
    CHECK_THROWS_AS(workers.each(2, part), std::bad_alloc);
  }
}
