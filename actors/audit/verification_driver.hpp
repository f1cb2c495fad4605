#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/audit/run_verification.hpp"

namespace starling::actors {

/// Is called with what was found in each directory that has a manifest. It may remove the problems
/// of files that can be computed from the others, and add notes.
using derived_files_check = std::function<void(const std::filesystem::path&, run_verification&)>;

/// Checks a directory against its manifest and its log, and likewise those that are nested in it.
/// It opens only files that it finds there, never a path from a manifest.
///
/// Throws: invalid_argument where `directory` cannot be read, or `trust` is malformed.
run_verification verify_directory(const std::filesystem::path& directory, const run_trust& trust,
                                  const derived_files_check& derived = {});

/// For a directory that was copied from elsewhere and has received more files: signs all of them.
/// A manifest that is there must hold for the files that it lists, and be signed by `signer` unless
/// that is a one-time key. An unfinished directory stays as it is.
///
/// Errors: one sentence with the path; else empty.
std::string extend_manifest(const std::filesystem::path& directory, const directory_signer& signer);

/// Removes the manifest and the log of an earlier run, before those of another are copied there.
void remove_manifest(const std::filesystem::path& directory);

}  // namespace starling::actors
