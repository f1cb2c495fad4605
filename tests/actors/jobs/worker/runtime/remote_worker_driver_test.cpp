#include "actors/jobs/worker/runtime/remote_worker_driver.hpp"

#include <doctest/doctest.h>

#include <future>

#include "actors/network/peer/host/peer_host_driver.hpp"

using namespace starling;
using namespace starling::actors;

namespace {

/// Runs a worker for this host until it ends, or has sent a message. Returns its error, if any.
std::string error_of_worker_at(basic_peer_host& host, const std::string& ticket) {
  const remote_worker_options options{.urls = {host.listen("127.0.0.1:0")},
                                      .ticket = parse_peer_ticket(ticket).value()};
  std::atomic<bool> stop = false;
  const auto listening = std::async(std::launch::async, [&] {
    while (const auto event = host.next_event()) {
      if (std::holds_alternative<message_received>(*event)) stop = true;
    }
  });
  std::string error;
  try {
    run_remote_worker(options, stop);
  } catch (const std::runtime_error& thrown) {
    error = thrown.what();
  }
  host.close();
  return error;
}

}  // namespace

TEST_CASE("a worker with a ticket works for its issuer, and for no other holder of a ticket") {
  basic_peer_host issuer({}, nullptr);
  basic_peer_host other_holder({.ticket = issuer.invite("worker")}, nullptr);
  const auto ticket = issuer.invite("worker");
  CHECK(error_of_worker_at(other_holder, ticket) ==
        "this server's work is not signed by the gateway " + messages::to_hex(issuer.id().bytes()) +
            ", but by " + messages::to_hex(other_holder.id().bytes()));
  CHECK(error_of_worker_at(issuer, ticket).empty());
}
