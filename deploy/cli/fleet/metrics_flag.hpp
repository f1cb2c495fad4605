#pragma once

#include <CLI/App.hpp>
#include <memory>
#include <string>

#include "actors/metrics/metrics_page_driver.hpp"
#include "deploy/cli/flags/log_lines.hpp"

namespace starling::deploy {

inline void add_metrics_flag(CLI::App& command, std::string& address) {
  command
      .add_option("--metrics", address,
                  "Serve `/metrics`, `/healthz` and `/readyz` at this address")
      ->type_name("HOST:PORT");
}

/// Null for an empty address. Throws: CLI::ValidationError.
inline std::unique_ptr<actors::metrics_page> open_metrics_page(const std::string& address,
                                                               const std::string& token = {}) {
  if (address.empty()) return nullptr;
  auto page = actors::metrics_page::listen(address, token);
  if (!page) throw CLI::ValidationError("--metrics", page.error());
  log_line("metrics on port " + std::to_string((*page)->port()));
  return *std::move(page);
}

}  // namespace starling::deploy
