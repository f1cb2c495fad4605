#pragma once

#include <mutex>

#include "deploy/library/service/server_options.hpp"
#include "transports/http/server_driver.hpp"

namespace starling::deploy {

using transports::http_guard;
using transports::http_route;

/// A server of the REST API: its routes are guarded, and its errors are JSON and are counted.
/// It always has a token: see `web_options`.
///
/// Limits: 2,048 connections, or half of the files that the process may open.
class web_server {
 public:
  /// Listens, but accepts connections only after `serve`. Throws: std::runtime_error.
  explicit web_server(const web_options& options);
  void serve(std::vector<http_route> routes);

  [[nodiscard]] const std::string& url() const { return url_; }
  [[nodiscard]] bool has_made_token() const { return has_made_token_; }
  /// Lines that say where a token that it has made is, each after a line end. Only those for a
  /// terminal contain the token.
  [[nodiscard]] std::string token_notice(bool for_terminal) const;
  [[nodiscard]] std::map<std::string, std::uint64_t> refused_by_reason() const;

 private:
  transports::http_response reject(const transports::http_error& error);
  void count(const std::string& reason);

  std::string token_;
  bool has_made_token_;
  http_guard guard_;
  std::string url_;
  std::string token_file_;
  mutable std::mutex mutex_;
  std::map<std::string, std::uint64_t> refused_;
  transports::http_server server_;  ///< Last, because its threads use the other members.
};

}  // namespace starling::deploy
