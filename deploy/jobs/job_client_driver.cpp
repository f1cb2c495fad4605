#include "deploy/jobs/job_client_driver.hpp"

#include "actors/jobs/format/result_check.hpp"
#include "deploy/jobs/job_json.hpp"
#include "deploy/server/api/web_client_driver.hpp"

namespace starling {

using deploy::parse_object;

job_client::job_client(const job_server& server)
    : line_(std::make_shared<deploy::web_client>(server.url, server.token, server.authority)) {}

std::string job_client::submit(const job& what) {
  const auto metadata = deploy::as_text(deploy::described(what));
  const auto boundary = deploy::sha256(metadata + what.wasm + what.input);  // so it is not in them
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

job_state job_client::ask(const char* method, const std::string& id) {
  auto text = line_->ask({method, "/api/v1/jobs/" + id});
  const auto all = parse_object(text);
  job_state state{all.at("status"),
                  all.at("total_sum").is_null() ? 0 : all["total_sum"].get<std::int64_t>(),
                  {},
                  {},
                  std::move(text)};
  for (const auto& shard : all.at("breakdown")) {
    state.output += deploy::from_base64(shard.value("output_base64", ""));
    if (shard.contains("error"))
      state.error = shard.value("status", "") + ": " + shard.value("error", "");
  }
  return state;
}

job_state job_client::result(const std::string& id) {
  for (;;) {
    auto state = status(id + "?wait");
    if (!state.finished()) continue;
    actors::check_result(parse_object(state.json));
    return state;
  }
}

std::string job_client::put(std::string bytes) {
  return parse_object(line_->ask({"POST", "/api/v1/content", {}, std::move(bytes)})).at("hash");
}

std::string job_client::get(const std::string& name) {
  auto hash = name;
  if (name.find('/') != std::string::npos) {
    const auto pointer = deploy::verified_json(
        "pointer", parse_object(line_->ask({"GET", "/api/v1/pointers/" + name})));
    if (pointer.value("signer", "") + '/' + pointer.value("name", "") != name)
      throw std::runtime_error(name + ": another pointer has come");
    hash = pointer.value("hash", "");
  }
  auto bytes = line_->ask({"GET", "/api/v1/content/" + hash});
  if (deploy::sha256(bytes) != hash) throw std::runtime_error(name + ": other bytes have come");
  return bytes;
}

}  // namespace starling
