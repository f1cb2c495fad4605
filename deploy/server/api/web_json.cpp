#include "deploy/server/api/web_json.hpp"

#include "deploy/config/value.hpp"

namespace starling::deploy {

namespace {

int http_status_of(actors::job_fault fault) {
  using enum actors::job_fault;
  switch (fault) {
    case malformed:
    case invalid:
    case wrong_receipt:
      return 400;
    case bad_signature:
      return 403;
    case not_found:
      return 404;
    case ambiguous:
    case outdated:
      return 409;
    case too_large:
      return 413;
    case queue_full:
      return 429;
    case busy:
      return 503;
    case store_full:
      return 507;
    case failed:
      break;
  }
  return 500;
}

}  // namespace

http_error to_http_error(const job_error& error) {
  return {http_status_of(error.fault), std::string(to_string(error.fault)), error.what()};
}

void expect_keys(const web_json& object, const std::vector<std::string>& known) {
  for (auto one = object.begin(); one != object.end(); ++one) {
    if (std::ranges::count(known, one.key()) > 0) continue;
    const auto name = one.key().substr(0, 64);
    throw http_error(
        400, "invalid",
        name + ": unknown key" + did_you_mean(name, known) + " (accepted: " + listed(known) + ')');
  }
}

}  // namespace starling::deploy
