#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/program/part/install.hpp"

namespace starling::programs {

struct local_site {
  std::string name{};
  install_settings settings{};
};

struct local_run_options {
  install_settings centre{};
  /// Sees each message before it is delivered. Site i is peer i, and the centre follows the sites.
  std::function<void(const part_message&)> on_message{};
  std::function<void(const std::string& place, const named_value&)> on_emit{};
  /// Is asked between polls; true ends the run with a failure.
  std::function<bool()> interrupted{};
  event_source events{};
};

struct site_report {
  std::string name{};
  std::map<std::string, tensor> outputs{};        ///< Those that stay at the site.
  std::map<std::string, table_summary> tables{};  ///< By slot.
  part_counters sent{};
  double numbers_max = 0;  ///< What its disclosure allows.
  std::vector<std::string> withdrawals{};
  std::map<std::string, float> factors{};  ///< Of its table, by column.
  reader_version reader = latest_reader;   ///< Of its table.
};

struct local_run_result {
  std::map<std::string, tensor> outputs{};  ///< At the centre.
  std::vector<site_report> sites{};
  std::uint64_t rounds = 0;  ///< The most messages that one site has sent.
};

struct local_run_error {
  std::string place{};                            ///< `centre` or the name of a site.
  std::string message{};                          ///< Without the place.
  std::optional<install_fault> rejected{};        ///< Set if `install` has failed.
  std::optional<part_failure::reason> stopped{};  ///< Set if a part has failed while running.
  bool is_unrecorded = false;  ///< No ledger has accepted the release, so nothing has run.
};

/// The core of `run_locally`, which uses no file and so no ledger. `permit` is called once all
/// parts are installed, before any runs, and returns why they must not; otherwise empty.
messages::result<local_run_result, local_run_error> run_parts(
    std::string_view file, const std::vector<local_site>& sites,
    const local_run_options& options = {}, const std::function<std::string()>& permit = {});

}  // namespace starling::programs
