#include "actors/jobs/worker/runtime/connection_log.hpp"

#include <doctest/doctest.h>

using namespace starling::actors;
using report_kind = connect_report::kind;

TEST_CASE("a worker says whom it works for once the server knows it, in either order of news") {
  connection_log log(false);
  CHECK(log.on_report({.what = report_kind::joined, .url = "a", .session = {1}}).empty());
  CHECK(log.on_registered({1}) == "works for a");
  CHECK(log.on_registered({2}).empty());
  CHECK(log.on_report({.what = report_kind::joined, .url = "b", .session = {2}}) == "works for b");
}

TEST_CASE("a worker warns once for each time that its server is away") {
  connection_log log(false);
  const connect_report failed{report_kind::failed, "a", "502"};
  for (const std::uint64_t session : {1U, 2U}) {
    CHECK(log.on_report(failed) == "warning: waits for a server: 502");
    CHECK(log.on_report(failed).empty());
    log.on_report({.what = report_kind::joined, .url = "a", .session = {session}});
    log.on_registered({session});
  }
}

TEST_CASE("a worker that gives up says what the user can do") {
  const auto error = [](bool has_credential, int status) {
    return connection_log(has_credential).error_of({report_kind::gave_up, "a", "text", status});
  };
  CHECK(error(false, 401).find("--token-file") != std::string::npos);
  CHECK(error(true, 401).find("does not accept") != std::string::npos);
  CHECK(error(true, 404).find("upgraded first") != std::string::npos);
  CHECK(error(true, 403) == "text");
  const connection_log log(false);
  CHECK(log.error_of(worker_ended{worker_ended::cause::idle}).empty());
  CHECK(log.error_of(worker_ended{worker_ended::cause::not_admitted, "no"}).ends_with("--ticket."));
}
