#pragma once

#include <cstdint>
#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "actors/audit/encryption/file_cipher_driver.hpp"
#include "actors/program/site/approval.hpp"
#include "actors/system/descriptor_driver.hpp"

namespace starling::programs {

/// The folder in which a site keeps its approvals, their used runs, and programs that it has
/// received. Any number of processes may share it. Errors are sentences with the path.
class approval_folder {
 public:
  explicit approval_folder(std::filesystem::path path) : path_(std::move(path)) {}
  /// `program.approvals`, or else north.approvals for the key file north.key.
  static approval_folder of(const starling::program_options& options,
                            const std::filesystem::path& key_file);

  [[nodiscard]] const std::filesystem::path& path() const { return path_; }
  [[nodiscard]] std::filesystem::path approval_path(const program_digest& program) const;
  [[nodiscard]] std::filesystem::path program_path(const program_digest& program) const;

  /// Signs `terms` under a new id, in place of an earlier approval of the program.
  [[nodiscard]] std::string approve(approval terms, const messages::identity& site) const;
  /// Returns the approval if it is valid and has a run left.
  [[nodiscard]] messages::result<approval, std::string> find(const messages::verification_key& site,
                                                             const program_digest& program,
                                                             const swarm_digest& swarm) const;
  /// Uses up one run. Once this has succeeded, the count survives a power failure.
  [[nodiscard]] std::string use_run(const approval& valid) const;
  [[nodiscard]] std::string store_program(std::string_view file) const;

 private:
  [[nodiscard]] std::filesystem::path run_path(const approval& valid, std::uint64_t run) const;
  [[nodiscard]] std::string write(const std::filesystem::path& file, std::string_view bytes) const;

  std::filesystem::path path_;
};

/// A file to which lines are only appended. Any number of threads and processes may append.
class sent_log {
 public:
  /// Creates the file, for its owner alone, if it is missing. Errors: it is no regular file.
  static messages::result<sent_log, std::string> open(const std::filesystem::path& path);

  /// Adds the time to the JSON object `entry`, and returns once the line is on the disk.
  [[nodiscard]] std::string append(std::string_view entry) const;

  /// Null: entries stay readable.
  void encrypt_with(std::shared_ptr<const actors::file_cipher> cipher) {
    cipher_ = std::move(cipher);
  }

 private:
  sent_log(std::filesystem::path path, actors::descriptor file)
      : path_(std::move(path)), file_(std::move(file)) {}

  std::filesystem::path path_;
  actors::descriptor file_;
  std::shared_ptr<const actors::file_cipher> cipher_;
};

}  // namespace starling::programs
