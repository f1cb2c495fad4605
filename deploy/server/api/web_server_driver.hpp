#pragma once

#include <mutex>

#include "deploy/library/service/server_options.hpp"
#include "transports/http/server_driver.hpp"

namespace starling::deploy {

using transports::http_guard;
using transports::http_route;

/// A server of the REST API: its routes are guarded, and its errors are JSON and are counted.
///
/// Limits: 2,048 connections, or half of the files that the process may open.
class web_server {
 public:
  /// Listens, but accepts connections only after `serve`. Throws: std::runtime_error.
  explicit web_server(const web_options& options);
  void serve(std::vector<http_route> routes);

  [[nodiscard]] const std::string& url() const { return url_; }
  [[nodiscard]] std::map<std::string, std::uint64_t> refused_by_reason() const;

 private:
  transports::http_response reject(const transports::http_error& error);
  void count(const std::string& reason);

  http_guard guard_;
  std::string url_;
  mutable std::mutex mutex_;
  std::map<std::string, std::uint64_t> refused_;
  transports::http_server server_;  ///< Last, because its threads use the other members.
};

}  // namespace starling::deploy
