#include "deploy/cli/flags/service_flags.hpp"

#include <unistd.h>

#include <iostream>

#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/library/state/token_file_driver.hpp"
#include "deploy/report/run_directory.hpp"
#include "messages/text/hexadecimal.hpp"

namespace starling::deploy {

CLI::Option* add_token_file(CLI::App& command, const char* flag, std::string& into,
                            const char* description) {
  const auto read = [flag, &into](const std::string& path) {
    const auto token = read_token_file(path);
    if (!token) throw CLI::ValidationError(flag, token.error());
    into = *token;
  };
  return command.add_option_function<std::string>(flag, read, description)->type_name("FILE");
}

void add_metrics_token_flag(CLI::App& command, std::string& into) {
  add_token_file(command, "--metrics-token-file", into,
                 "File (mode 0600) whose first line is a token that requests for `/metrics` at "
                 "the address of `--metrics` must have");
}

bool logs_to_terminal() {
  return ::isatty(STDERR_FILENO) == 1 && !logs_as_json();
}

void add_page_flags(CLI::App& command, web_options& into) {
  command
      .add_option("--page", into.address,
                  "Serve the live page and the REST API at this address. Port 0 selects a free "
                  "port and prints it")
      ->capture_default_str()
      ->type_name("HOST:PORT");
  add_token_file(command, "--token-file", into.token,
                 "File (mode 0600) whose first line is the access token. Default: the server "
                 "makes a token, which your commands on this machine find by themselves");
  command
      .add_option("--page-certificate", into.certificate,
                  "Serve the live page and the REST API over HTTPS with this certificate (PEM)")
      ->type_name("FILE");
  command.add_option("--page-key", into.tls_key, "Private key for `--page-certificate`")
      ->type_name("FILE");
  add_count(command, "--page-rate", into.requests_per_second,
            "Maximum number of HTTP requests per second from one client address", 1, 1'000'000);
}

void add_worker_token_flag(CLI::App& command, web_options& into) {
  add_token_file(command, "--worker-token-file", into.worker_token,
                 "File (mode 0600) whose first line is a second token, which only lets workers "
                 "fetch work and content. Workers pass it as `--token-file`");
}

void add_client_flags(CLI::App& command, std::string& token, std::string& authority) {
  add_token_file(command, "--token-file", token,
                 "File (mode 0600) whose first line is the server's token. Default: the token "
                 "that your own server on this machine has made");
  command
      .add_option(
          "--ca", authority,
          "CA certificate (PEM) for verifying an HTTPS server. Default: the system's trust store")
      ->type_name("FILE");
}

void add_log_flag(CLI::App& command) {
  const auto choose = [](const std::string& form) {
    if (form == "json") log_as_json();
  };
  command
      .add_option_function<std::string>("--log", choose,
                                        "Log format on stderr. The default is `text`. With `json`, "
                                        "each line is an object with `time`, `level` and "
                                        "`message`, and with `run`, `host` and `round` once known")
      ->check(one_word_of({"text", "json"}))
      ->type_name("FORM");
}

CLI::Option* add_count(CLI::App& command, const char* name, std::size_t& into, const char* what,
                       std::uint64_t min, std::uint64_t max) {
  return command.add_option(name, into, what)
      ->capture_default_str()
      ->type_name("N")
      ->check(whole_number(min, max));
}

std::string bytes_of_file(const std::string& path) {
  if (path == "-") return {std::istreambuf_iterator<char>(std::cin), {}};
  auto bytes = read_whole(path);
  if (!bytes) throw CLI::ValidationError(bytes.error());
  return *std::move(bytes);
}

std::string bytes_of_file(const std::string& path, std::size_t mebibytes_max) {
  const std::size_t bytes_max = mebibytes_max << 20U;
  const auto check = [&](std::uintmax_t size) {
    if (size <= bytes_max) return;
    throw CLI::ValidationError(
        path, "too large (accepted: at most " + std::to_string(mebibytes_max) + " MiB)");
  };
  if (path != "-") {
    std::error_code unknown;
    if (const auto size = std::filesystem::file_size(path, unknown); !unknown) check(size);
    return bytes_of_file(path);
  }
  std::string bytes;
  for (std::istreambuf_iterator<char> next(std::cin), end; next != end; ++next) {
    bytes.push_back(*next);
    check(bytes.size());
  }
  return bytes;
}

messages::identity_seeds seeds_of_key(const std::string& path) {
  auto seeds = read_key_file(path);
  if (!seeds) throw CLI::ValidationError("--key", seeds.error());
  return *std::move(seeds);
}

messages::identity identity_of(const messages::identity_seeds& seeds) {
  return {seeds.signing, seeds.agreement};
}

CLI::Validator a_peer_id() {
  return {[](const std::string& word) {
            return messages::is_lowercase_hex(word, 64)
                       ? ""
                       : "'" + word +
                             "' is not a peer id (accepted: all 64 lowercase hexadecimal digits)";
          },
          ""};
}

void add_decryption_flags(CLI::App& command, std::string& key, std::string& passphrase) {
  const auto named = [](const std::string& file) { return file.empty() ? "names no file" : ""; };
  command.add_option("--key", key, "The key file of an encrypted run, as in `compliance.key`")
      ->check(named)
      ->type_name("FILE");
  command
      .add_option("--passphrase", passphrase,
                  "Instead of `--key`: a file whose first line is the passphrase")
      ->check(named)
      ->type_name("FILE");
}

}  // namespace starling::deploy
