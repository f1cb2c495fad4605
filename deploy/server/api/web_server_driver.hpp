#pragma once

#include <condition_variable>
#include <list>
#include <mutex>
#include <thread>
#include <vector>

#include "deploy/server/api/web_line_driver.hpp"
#include "transports/http/guard.hpp"

namespace starling::deploy {

struct web_route {
  std::string method;
  std::string path;  ///< A * at its end stands for anything, which `answer` gets.
  /// Called on many threads. May throw web_refusal.
  std::function<web_answer(const web_request&, const std::string& rest)> answer;
  web_guard::access access = web_guard::access::token;
  std::size_t body_bytes_max = 1 << 20;
};

struct web_options {
  std::string address{};  ///< HOST:PORT; a port of 0 picks one.
  std::string token{};    ///< Needed beyond loopback.
  std::string certificate{};
  std::string tls_key{};
  std::size_t requests_per_second = 5000;  ///< From one address.
};

/// Serves routes until it is destroyed, each connection on a thread of its own.
///
/// Limits: 2,048 connections, or half of the files that the process may open; then the oldest that
///         has not shown the token goes. 256 MiB of bodies at a time.
class web_server {
 public:
  /// Listens; answers from `serve` on. Throws: std::runtime_error.
  explicit web_server(const web_options& options);
  ~web_server();
  void serve(std::vector<web_route> routes);

  [[nodiscard]] const std::string& url() const { return url_; }
  [[nodiscard]] std::map<std::string, std::uint64_t> refused_by_reason() const;

 private:
  struct guest : web_visit {
    actors::descriptor socket;
    bool known = false;
    std::size_t body_bytes = 0;
  };
  void accept();
  void attend(std::list<guest>::iterator who);
  bool answer_one(web_line& line, guest& who);
  const web_route& admit(const web_request& head, std::size_t body_bytes, guest& who);
  web_answer refuse(const web_refusal& why);
  bool ends_within(std::chrono::milliseconds time);

  tls_context tls_;
  actors::descriptor door_;
  std::string url_;
  std::vector<web_route> routes_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  web_guard guard_;
  std::list<guest> guests_;
  std::size_t body_bytes_ = 0;
  std::map<std::string, std::uint64_t> refused_;
  bool ending_ = false;
  std::thread doorman_;
};

}  // namespace starling::deploy
