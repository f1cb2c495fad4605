#include "deploy/fleet/provision/site_keys_driver.hpp"

#include <system_error>
#include <utility>

#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "deploy/fleet/provision/certificate_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy {

namespace {

/// A dangling link counts: a key must not be written to where it leads.
bool site_file_exists(const std::filesystem::path& file) {
  std::error_code unknown;
  return std::filesystem::exists(std::filesystem::symlink_status(file, unknown));
}

messages::result<messages::identity_seeds, std::string> site_host_key(
    const std::filesystem::path& file) {
  if (site_file_exists(file)) return read_key_file(file);
  if (!site_file_exists(public_file(file))) return fresh_seeds();
  return messages::failure{file.string() + " is missing, but " + public_file(file).string() +
                           " exists; restore the key, or create new keys in an empty folder"};
}

messages::result<std::string, std::string> site_tls_key(const std::filesystem::path& file) {
  using std::filesystem::perms;
  constexpr std::size_t bytes_max = std::size_t{1} << 20U;
  if (!site_file_exists(file)) return fresh_tls_key();
  auto key = actors::read_bounded(file, bytes_max);
  if (!key) return messages::failure{file.string() + ": cannot be read: " + key.error()};
  std::error_code unknown;
  const auto mode = std::filesystem::status(file, unknown).permissions();
  if ((mode & (perms::group_all | perms::others_all)) != perms::none) {
    return messages::failure{file.string() + ": others than its owner may read it; chmod 600 it"};
  }
  if (const auto usable = messages::tls_public_key_of(*key); !usable) {
    return messages::failure{file.string() + ": " + usable.error()};
  }
  return key;
}

std::string write_site_tls_key(const std::filesystem::path& file, const std::string& key) {
  using std::filesystem::perms;
  actors::pending_file pending(file);
  const auto problem = pending.write(key, perms::owner_read | perms::owner_write);
  return problem.empty() ? pending.publish(false) : problem;
}

std::string write_site_request(const std::filesystem::path& file, const std::string& pem) {
  return actors::pending_file(file).replace_with(pem);
}

}  // namespace

std::string why_invalid_host_name(const std::string& name) {
  const bool valid = !name.empty() && name.size() <= messages::request_name_bytes_max &&
                     name.find_first_of("/ ") == name.npos && !name.starts_with('.') &&
                     messages::printable(name) == name;
  if (valid) return {};
  return '\'' + messages::printable(name) +
         "' is not a host name (accepted: the name in hosts.list, of 1 to 64 bytes, without a "
         "slash, a space or a leading dot)";
}

messages::result<site_keys, std::string> create_site_keys(const std::string& name,
                                                          const std::filesystem::path& directory) {
  if (auto why = why_invalid_host_name(name); !why.empty()) {
    return messages::failure{std::move(why)};
  }
  const auto host_key_file = directory / "node.key";
  const auto tls_key_file = directory / "tls.key.pem";
  const bool had_host_key = site_file_exists(host_key_file);
  const bool had_tls_key = site_file_exists(tls_key_file);
  const auto seeds = site_host_key(host_key_file);
  if (!seeds) return messages::failure{seeds.error()};
  const auto tls_key = site_tls_key(tls_key_file);
  if (!tls_key) return messages::failure{tls_key.error()};
  const auto pem =
      messages::write_certificate_request(name, messages::signing_pair(seeds->signing), *tls_key);
  if (!pem) return messages::failure{pem.error()};
  auto request = messages::read_certificate_request(*pem);
  if (!request) return messages::failure{request.error()};

  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) {
    return messages::failure{directory.string() + ": cannot be created: " + error.message()};
  }
  site_keys made{*std::move(request), directory / (name + ".csr"), {}, {}};
  std::string problem;
  if (!had_host_key) problem = write_key_files(host_key_file, *seeds, false);
  if (problem.empty() && !had_tls_key) problem = write_site_tls_key(tls_key_file, *tls_key);
  if (problem.empty()) problem = write_site_request(made.request_file, *pem);
  if (!problem.empty()) return messages::failure{std::move(problem)};
  (had_host_key ? made.kept : made.created).push_back(host_key_file);
  (had_tls_key ? made.kept : made.created).push_back(tls_key_file);
  return made;
}

}  // namespace starling::deploy
