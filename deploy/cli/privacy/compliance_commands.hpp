#pragma once

#include <string>

#include <CLI/App.hpp>

namespace starling::deploy {

void add_decrypt(CLI::App& program, int& status);
void add_expire(CLI::App& program, int& status);

/// Adds `--key` and `--passphrase`, for `read_run_key`.
void add_decryption_flags(CLI::App& command, std::string& key, std::string& passphrase);

}  // namespace starling::deploy
