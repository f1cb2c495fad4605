#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/audit/log/access_trail.hpp"
#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/audit/retention/retention_record.hpp"
#include "actors/audit/run_verification.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/prepared.hpp"
#include "actors/core/plan/run_settings.hpp"
#include "deploy/report/figures/report_input.hpp"

namespace starling::actors {
class audit_log;
}

namespace starling::deploy {

/// The effective configuration as swarm.yaml has it, without the sections that `own` replaces.
std::string recorded_configuration(const actors::plug_ins& own, const swarm_options& options);

/// The signer with the key in this file; without a file, one with a one-time key.
messages::result<actors::directory_signer, std::string> signer_of(
    const std::filesystem::path& key_file);

struct recorder_options {
  std::optional<std::filesystem::path> directory{};
  actors::directory_signer signer{};  ///< A host signs with its own key instead.
  std::string resumed_from{};
  std::string started_from{};
  std::string data_source{};            ///< Empty: as the swarm's options say.
  std::vector<std::string> unlisted{};  ///< Files in the directory that change after the run.
  std::function<void(const std::string&)> on_problem{};
  run_key key{};  ///< Encrypts the log and the files; null: nothing does.
  std::optional<actors::retention_policy> retention{};
  std::function<void(const std::string&)> on_remark{};
  std::function<void(const std::string& host, const std::string& finding)> on_finding{};
  std::string changes{};  ///< Of the settings since the checkpoint, as lines.
  /// Makes the files of `evaluation.keep_every`.
  std::function<std::string(const messages::tensor&)> model_file{};
};

/// Keeps the audit log of one run, and signs its directory. On a host without a directory it still
/// witnesses the logs of the others.
class run_recorder {
 public:
  /// Logs the start, and hooks into the run. It must outlive the run.
  run_recorder(recorder_options options, const report_input& described, actors::prepared& ready,
               actors::run_settings& settings);
  ~run_recorder();
  run_recorder(const run_recorder&) = delete;
  run_recorder& operator=(const run_recorder&) = delete;

  /// Logs the result, with the hashes of the files that `write_files` will make of it.
  void conclude(const report_input& input);
  /// Whether the run has failed before its first round, and must leave an earlier report alone.
  [[nodiscard]] bool keeps_earlier_report() const { return keeps_earlier_; }
  /// Writes the files of the result, encrypted where the log is. As `write_run_directory`.
  [[nodiscard]] messages::result<std::filesystem::path, std::string> write_files(
      const report_input& input) const;
  /// After all files have been written. Errors: one sentence with the path; else empty.
  std::string sign_directory();

 private:
  void log_start(const report_input& described, const actors::prepared& ready);
  void log_access(const actors::prepared& ready);
  void append_all(const std::vector<actors::log_record>& records);
  void follow_rounds(actors::plan& run, actors::run_settings& settings);
  [[nodiscard]] bool has_earlier_report() const;

  /// Before the run first writes to its directory. A resumed run continues its own report.
  void keep_earlier_run(const std::string& run_id);
  /// A continued run that fails would replace the model that the folder has from before.
  void keep_good_result(const report_input& input) const;
  void write_round_model(std::uint64_t round, const messages::tensor& model);

  recorder_options options_;
  bool must_keep_earlier_ = false;
  std::shared_ptr<actors::audit_log> log_;
  std::map<std::uint64_t, std::string> model_hashes_;  ///< Of rounds that are about to be reported.
  std::map<std::uint64_t, messages::tensor> kept_models_;  ///< Likewise.
  std::string unwritten_model_;  ///< Why the first of those could not be written.
  std::optional<actors::access_trail> access_;
  bool keeps_earlier_ = false;
};

}  // namespace starling::deploy
