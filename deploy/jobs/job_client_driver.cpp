#include "deploy/jobs/job_client_driver.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "actors/jobs/format/job_json.hpp"
#include "actors/jobs/format/result_check.hpp"
#include "actors/jobs/format/signed_document.hpp"
#include "deploy/server/api/web_client_driver.hpp"
#include "messages/text/printable.hpp"

namespace starling {

using actors::parse_object;

namespace {

constexpr auto retry_pause = std::chrono::milliseconds(250);
constexpr const char* server_is_down = "waiting for the server: ";

/// Such a word cannot change the meaning of the URL that it becomes part of.
void require_plain_word(const char* what, const std::string& word) {
  const auto plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  if (!word.empty() && std::ranges::all_of(word, plain)) return;
  throw std::runtime_error('\'' + messages::printable(word.substr(0, 64)) + "' is not " + what);
}

std::string reason_in(const actors::json_value& job) {
  const auto found = job.find("reason");
  return found != job.end() && found->is_string() ? found->get<std::string>() : "";
}

}  // namespace

job_client::job_client(const job_server& server)
    : line_(std::make_shared<deploy::web_client>(server.url, server.token, server.authority)) {}

std::string job_client::submit(const job& what) {
  const auto metadata = actors::as_text(actors::described(what));
  // The parts cannot contain their own hash.
  const auto boundary =
      actors::sha256(metadata + actors::sha256(what.wasm) + actors::sha256(what.input));
  const auto part = [&](const std::string& name) {
    return "\r\n--" + boundary + "\r\nContent-Disposition: form-data; name=\"" + name +
           "\"\r\n\r\n";
  };
  auto body = part("metadata") + metadata + part("wasm") + what.wasm + part("input") + what.input +
              "\r\n--" + boundary + "--\r\n";
  return parse_object(line_->ask({"POST",
                                  "/api/v1/jobs",
                                  {{"content-type", "multipart/form-data; boundary=" + boundary}},
                                  std::move(body)}))
      .at("id");
}

job_state job_client::ask(const char* method, const std::string& id, const char* query) {
  require_plain_word("a job id", id);
  auto text = line_->ask({method, "/api/v1/jobs/" + id + query});
  const auto all = parse_object(text);
  job_state state{.status = all.at("status"),
                  .json = std::move(text),
                  .id = all.at("id"),
                  .reason = reason_in(all)};
  if (!state.id.starts_with(id)) throw std::runtime_error("the server has sent another job");
  if (!all.at("total_sum").is_null()) state.total_sum = all["total_sum"];
  for (const auto& shard : all.at("breakdown")) {
    state.output += actors::from_base64(shard.value("output_base64", ""));
    if (shard.contains("error"))
      state.error = shard.value("status", "") + ": " + shard.value("error", "");
  }
  if (state.status == "failed" && state.error.empty()) state.error = state.reason;
  return state;
}

void job_client::notice(const std::string& text) {
  if (std::exchange(last_notice_, text) != text && !text.empty() && notify_) notify_(text);
}

job_state job_client::wait(const std::string& id, std::chrono::milliseconds limit) {
  const auto start = std::chrono::steady_clock::now();
  const auto has_time = [&] { return std::chrono::steady_clock::now() - start < limit; };
  for (auto known_id = id;;) {
    try {
      auto state = ask("GET", known_id, limit.count() > 0 ? "?wait" : "");
      if (state.finished()) {
        actors::check_result(parse_object(state.json));
        return state;
      }
      known_id = state.id;  // a later job may make the prefix ambiguous
      notice(state.reason);
      if (!has_time()) return state;
    } catch (const std::runtime_error& error) {
      if (!line_->has_answered() || !deploy::is_temporary(error) || !has_time()) throw;
      if (!last_notice_.starts_with(server_is_down))
        notice(server_is_down + std::string(error.what()));
      std::this_thread::sleep_for(retry_pause);
    }
  }
}

job_state job_client::result(const std::string& id) {
  for (;;) {
    auto state = wait(id, std::chrono::years(1));
    if (state.finished()) return state;
  }
}

std::vector<job_summary> job_client::list(const std::string& status, std::size_t count) {
  auto target = "/api/v1/jobs?limit=" + std::to_string(count);
  if (!status.empty()) {
    require_plain_word("a status", status);
    target += "&status=" + status;
  }
  const auto answer = parse_object(line_->ask({"GET", target}));
  std::vector<job_summary> rows;
  for (const auto& row : answer.at("jobs")) {
    rows.push_back({row.at("id"), row.at("status"), row.at("kind"), row.at("items"),
                    row.at("items_done"), row.at("seconds"), reason_in(row)});
  }
  return rows;
}

std::string job_client::put(std::string bytes) {
  return parse_object(line_->ask({"POST", "/api/v1/content", {}, std::move(bytes)})).at("hash");
}

std::string job_client::get(const std::string& name) {
  auto hash = name;
  if (name.find('/') != std::string::npos) {
    const auto pointer = actors::verified_json(
        "pointer", parse_object(line_->ask({"GET", "/api/v1/pointers/" + name})));
    if (pointer.value("signer", "") + '/' + pointer.value("name", "") != name)
      throw std::runtime_error(name + ": another pointer has come");
    hash = pointer.value("hash", "");
  }
  auto bytes = line_->ask({"GET", "/api/v1/content/" + hash});
  if (actors::sha256(bytes) != hash) throw std::runtime_error(name + ": other bytes have come");
  return bytes;
}

}  // namespace starling
