#pragma once

#include <functional>
#include <map>
#include <stdexcept>
#include <string>

namespace starling::deploy {

/// Of a request or an answer: a module of 50 MiB and a little beside it.
inline constexpr std::size_t web_body_bytes_max = 51 << 20;

/// What lasts from one request of a connection to the next.
struct web_visit {
  std::string address;
  std::string verified{};  ///< What need not be checked again.
  /// Called when the other side has gone; not when the server ends.
  std::function<void()> on_gone{};
};

struct web_request {
  std::string method;
  std::string path;
  std::map<std::string, std::string> fields{};  ///< By their names in lower case.
  std::string body{};
  std::string query{};
  web_visit* visit = nullptr;  ///< At a server.

  [[nodiscard]] std::string field(const std::string& name) const {
    const auto found = fields.find(name);
    return found == fields.end() ? "" : found->second;
  }
};

struct web_answer {
  int status = 200;
  std::string body{};
  std::string type = "application/json";
  std::string fields{};  ///< More of them, each with its line end.
  /// Instead of a body: asked twice a second for what is to be sent, while the connection lasts.
  std::function<std::string()> stream{};
};

/// Why a request is not served: its HTTP status, a name to count it by, and a sentence.
struct web_refusal : std::runtime_error {
  web_refusal(int code, std::string name, const std::string& sentence)
      : runtime_error(sentence), status(code), reason(std::move(name)) {}
  int status;
  std::string reason;
};

}  // namespace starling::deploy
