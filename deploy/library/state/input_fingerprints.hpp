#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/plan/swarm_options.hpp"

namespace starling::deploy {

/// In a run folder.
inline constexpr const char* fingerprints_file = "inputs.txt";
/// In a checkpoint.
inline constexpr const char* fingerprints_note = "fingerprints";

/// Tells whether a process still has the script and the data that it had. The hashes are keyed with
/// the host's private key, so nobody else can test a guess against them.
struct input_fingerprints {
  std::string key{};     ///< Identifies the key: only hashes under one key can be compared.
  std::string script{};  ///< With what it imports from its folder. Empty: there is none.
  std::string data{};    ///< Empty: it reads no files, or they may not be hashed without a key.
  /// The code of `objective.command`. Where both have it, it is compared in place of `script`,
  /// which has only the first two words.
  std::string program{};

  /// As docs/reference/commands/run-directory.md describes it; empty if there is nothing to tell.
  [[nodiscard]] std::string text() const;
  /// Any text is accepted; what is not there is empty.
  static input_fingerprints read(std::string_view text);

  /// Such as "the script has changed"; none unless both have that fingerprint and it differs.
  [[nodiscard]] std::optional<std::string> change_since(const input_fingerprints& earlier) const;
};

/// What a process is given beside its swarm file. Empty: it has none.
struct process_files {
  std::string host{};  ///< Its name.
  std::filesystem::path data{};
  std::filesystem::path key{};
  std::filesystem::path report{};
  std::filesystem::path resume{};
};

/// Reads the script and the data of this process. After 256 MiB of data, a file's size and time
/// stand for its content, and after 20,000 files the rest is left out.
input_fingerprints fingerprint_inputs(const swarm_options& options, const process_files& own);

}  // namespace starling::deploy
