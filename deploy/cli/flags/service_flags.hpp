#pragma once

#include "deploy/cli/flags/flags.hpp"
#include "deploy/library/service/server_options.hpp"
#include "messages/security/files/key_text.hpp"

// What commands share that serve HTTP or ask for it. What is wrong is thrown as
// CLI::ValidationError.

namespace starling::deploy {

/// A flag that names a file; `into` gets the token in it.
CLI::Option* add_token_file(CLI::App& command, const char* flag, std::string& into,
                            const char* description);
void add_metrics_token_flag(CLI::App& command, std::string& into);
/// Whether a person reads stderr, and no log keeps it.
bool logs_to_terminal();

/// --page, and its token, TLS and rate.
void add_page_flags(CLI::App& command, web_options& into);
/// --worker-token-file, after `add_page_flags`.
void add_worker_token_flag(CLI::App& command, web_options& into);
/// --token-file and --ca.
void add_client_flags(CLI::App& command, std::string& token, std::string& authority);
void add_client_flags(CLI::App& command, auto& server) {
  add_client_flags(command, server.token, server.authority);
}
void add_log_flag(CLI::App& command);
/// With its default shown.
CLI::Option* add_count(CLI::App& command, const char* name, std::size_t& into, const char* what,
                       std::uint64_t min, std::uint64_t max);

/// "-" is standard input.
std::string bytes_of_file(const std::string& path);
/// The same, but a larger file is rejected before it is read.
std::string bytes_of_file(const std::string& path, std::size_t mebibytes_max);
/// Of the file after --key.
messages::identity_seeds seeds_of_key(const std::string& path);
messages::identity identity_of(const messages::identity_seeds& seeds);
CLI::Validator a_peer_id();

/// Adds `--key` and `--passphrase`, for `read_run_key`.
void add_decryption_flags(CLI::App& command, std::string& key, std::string& passphrase);

}  // namespace starling::deploy
