#include <algorithm>

#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/federation/client/membership_driver.hpp"
#include "deploy/server/federation/hub/hub_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy::federation {

namespace {

auto in_json(const std::function<json(const http_request&, const std::string&)>& handler) {
  return [handler](const http_request& asked, const std::string& rest) {
    return json_answer(handler(asked, rest));
  };
}

}  // namespace

json hub::roster_fields() {
  const auto members = service_.members();
  return {{"roster", members->document}, {"unmerged", members->unmerged}};
}

hub::caller hub::authenticate(const http_request& request, bool sites_too) {
  const auto members = service_.members();
  if (request.session->credential == transports::http_credential::token) return {};
  const auto field = request.field("authorization");
  json token;
  try {
    token =
        verified_json("hub token 1", parse_object(from_base64(field.substr(field.rfind(' ') + 1))));
  } catch (const job_error&) {
    throw http_error(401, "no_token",
                     "the token is missing or wrong (accepted: the hub's, or one from `starling "
                     "federation token`)");
  }
  if (token.at("hub") != self_.hub ||
      token.at("expires").get<std::int64_t>() < milliseconds_since_1970())
    throw http_error(
        401, "no_token",
        "the token has expired or is for another hub, or this machine's clock is wrong");
  caller who{members->name_of(token.at("signer"), "researcher"), token.at("signer")};
  if (who.name.empty() && sites_too) who.name = members->name_of(who.peer, "site");
  if (who.name.empty())
    throw http_error(
        403, "not_a_member",
        "the key " + who.peer + " is not in the roster" + (sites_too ? "" : " as a researcher"));
  return who;
}

http_response hub::content(const http_request& request, const std::string& hash) {
  authenticate(request, true);
  require(messages::is_lowercase_hex(hash, 64), "content is named by its SHA-256");
  const auto file = self_.folder / "content" / hash;
  if (request.method == "PUT") {
    require(sha256(request.body) == hash, "the content has another hash");
    if (fs::space(self_.folder).available < 64 * piece_bytes)
      throw http_error(503, "disk_full", "the hub's disk has less than 256 MiB free");
    write_file(file, request.body);
  } else if (request.path.find("/content/") != std::string::npos) {
    if (!fs::exists(file)) throw http_error(404, "not_found", "the hub lacks a file of this run");
    return {200, read_file(file), "application/octet-stream"};
  }
  std::error_code missing;  // a fresh time keeps the piece until a run refers to it
  fs::last_write_time(file, fs::file_time_type::clock::now(), missing);
  return json_answer({{"stored", fs::exists(file)}});
}

http_route hub::route(const char* method, const std::string& path, std::size_t body_bytes_max,
                      const decltype(http_route::handler)& handler) {
  const auto logged = [this, handler](const http_request& asked, const std::string& rest) {
    try {
      return handler(asked, rest);
    } catch (const std::exception& error) {
      ++rejected_;
      const auto line = asked.method + ' ' + asked.path + " from " + asked.session->address +
                        " is rejected: " + error.what();
      log_("", 0, "warning: " + messages::printable(line).substr(0, 1000));
      if (dynamic_cast<const std::invalid_argument*>(&error) == nullptr) throw;
      throw http_error(400, "invalid", error.what());
    }
  };
  return {method, api_prefix + path, logged, http_guard::access::anybody, body_bytes_max};
}

std::vector<http_route> hub::routes() {
  using request = const http_request&;
  using text = const std::string&;
  constexpr auto anybody = http_guard::access::anybody;  // members show their own keys
  auto all = transports::channel_routes(
      [this](auto channel, const auto&) { return sessions_.accept(std::move(channel)); },
      {.path = session_path, .access = anybody});
  std::ranges::move(
      transports::channel_routes(acceptor_.callback(), {.path = link_path, .access = anybody}),
      std::back_inserter(all));
  const auto add = [&](const char* method, text path, std::size_t body_bytes_max,
                       const decltype(http_route::handler)& handler) {
    all.push_back(route(method, path, body_bytes_max, handler));
  };

  add("POST", "join", 1 << 20, in_json([this](request asked, text) {
        return answer_join(self_, parse_object(asked.body));
      }));
  add("PUT", "roster", 1 << 20, in_json([this](request asked, text) {
        const auto version = self_.accept_roster(parse_object(asked.body)).version;
        auto answer = roster_fields();
        answer["version"] = version;
        return answer;
      }));
  add("GET", "time", 0, [](request, text) {
    return json_answer({{"milliseconds", milliseconds_since_1970()}});
  });
  add("GET", "sites", 0, in_json([this](request asked, text) {
        const auto who = authenticate(asked, true);
        auto answer = roster_fields();
        answer["sites"] = sites_for(who);
        return answer;
      }));
  std::ranges::move(researcher_routes(), std::back_inserter(all));
  add("GET", "stored/*", 0, std::bind_front(&hub::content, this));
  add("GET", "content/*", 0, std::bind_front(&hub::content, this));
  add("PUT", "content/*", piece_bytes, std::bind_front(&hub::content, this));
  all.back().pool = {"uploads", 1};  // sites send the same model at once, and a file has one writer
  return all;
}

}  // namespace starling::deploy::federation
