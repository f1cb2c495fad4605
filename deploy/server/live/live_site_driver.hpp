#pragma once

#include "actors/core/plan/swarm_options.hpp"
#include "deploy/server/api/web_server_driver.hpp"
#include "deploy/server/live/swarm_view.hpp"

namespace starling::deploy {

/// The live page, and the routes that tell of a training. Thread-safe.
class live_site {
 public:
  /// What a standing swarm has besides. It must outlive the site.
  struct standing {
    std::vector<http_route> routes{};
    std::function<web_json()> overview{};
    std::function<std::string()> metrics{};
    std::function<void()> check_ready{};  ///< Throws http_error.
    /// Adds HTML to the page, by the id of its place.
    std::function<void(std::map<std::string, std::string>&)> add_parts{};
    std::string script{};         ///< Follows the page's own.
    std::string metrics_token{};  ///< Opens `/metrics`, and nothing else.
  };
  /// Throws: std::runtime_error where it cannot listen.
  explicit live_site(const web_options& options) : server_(std::in_place, options) {}
  void open(standing more);
  void close() { server_.reset(); }
  [[nodiscard]] const std::string& url() const { return server_->url(); }
  /// See `web_server`.
  [[nodiscard]] std::string token_notice(bool for_terminal) const {
    return server_ ? server_->token_notice(for_terminal) : std::string();
  }

  void begun(const swarm_options& options, const report_input& described);
  void closed(const round_report& round);
  void has_model(const messages::tensor& model);
  void ended(const run_result& result);

 private:
  [[nodiscard]] swarm_view view() const;
  [[nodiscard]] web_json overview() const { return more_.overview ? more_.overview() : web_json(); }
  [[nodiscard]] std::string model_file() const;
  [[nodiscard]] http_response predict(const http_request& asked) const;
  [[nodiscard]] http_response metrics(const web_server& of) const;
  std::string next_event(std::map<std::string, std::string>& shown);

  standing more_;
  mutable std::mutex mutex_;
  swarm_view view_;
  std::mutex drawing_;  ///< All pages share one drawing.
  std::map<std::string, std::string> parts_;
  messages::time_point drawn_;
  std::optional<web_server> server_;
};

}  // namespace starling::deploy
