#include "actors/audit/decryption_driver.hpp"

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "actors/audit/encryption/sealed_records.hpp"
#include "actors/audit/log/log_reader.hpp"
#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "messages/security/files/encrypted_input.hpp"
#include "optimizers/core/data/whole_file.hpp"

namespace starling::actors {

namespace {

using messages::sealed_file_refusal;

struct decryption_failure {
  sealed_file_refusal why;
  std::string text;
};
using decryption_result = messages::result<decrypted_file, decryption_failure>;

decryption_result not_decrypted(sealed_file_refusal why) {
  return messages::failure{decryption_failure{why, refusal_text(why)}};
}

decryption_result unreadable_for_decryption(const std::string& why) {
  return messages::failure{
      decryption_failure{sealed_file_refusal::damaged, "cannot be read: " + why}};
}

/// Readable lines pass as they are: a run may have continued a log that was not encrypted.
decryption_result decrypt_log(const std::filesystem::path& file, const file_cipher& cipher) {
  decrypted_file out;
  bool encrypted = false;
  std::optional<sealed_file_refusal> refused;
  log_reader reader([](const messages::merkle_hash&) {},
                    [&](std::string_view line) {
                      if (refused) return;
                      const auto opened = open_log_line(line, cipher);
                      if (!opened && opened.error() != sealed_file_refusal::unsealed) {
                        refused = opened.error();
                      }
                      encrypted = encrypted || opened;
                      out.content.append(opened ? std::string_view(*opened) : line) += '\n';
                    });
  const auto problem = read_pieces(file, [&](std::string_view piece) { reader.read(piece); });
  if (!problem.empty()) return unreadable_for_decryption(problem);
  if (refused) return not_decrypted(*refused);
  if (reader.too_long()) return not_decrypted(sealed_file_refusal::damaged);
  if (!encrypted) return not_decrypted(sealed_file_refusal::unsealed);
  out.torn = reader.torn();
  return out;
}

std::string first_bytes_of(const std::filesystem::path& file) {
  const auto start = optimizers::read_part(file, 0, 32);
  return start ? *start : std::string();
}

decryption_result decrypt_any(const std::filesystem::path& file, const file_cipher& cipher) {
  const auto start = first_bytes_of(file);
  if (start.starts_with(R"({"index":0,"type":")") || start.starts_with(R"({"time":")"))
    return decrypt_log(file, cipher);
  const bool stream = start.starts_with(sealed_stream_begin);
  if (!stream && !messages::is_sealed_file(start)) {
    return not_decrypted(sealed_file_refusal::unsealed);
  }
  const auto bytes = optimizers::read_part(file, 0, UINTMAX_MAX);
  if (!bytes) return unreadable_for_decryption(bytes.error());
  if (stream) {
    auto opened = open_sealed_stream(*bytes, cipher);
    if (!opened) return not_decrypted(opened.error());
    return decrypted_file{std::move(opened->content), opened->torn};
  }
  auto opened = cipher.open(*bytes);
  if (!opened) return not_decrypted(opened.error());
  return decrypted_file{*std::move(opened)};
}

messages::result<std::vector<directory_entry>, std::string> files_to_decrypt(
    const std::filesystem::path& directory) {
  auto entries = list_directory(
      directory, [](const directory_entry&) { return true; }, 4 * manifest_files_max);
  if (!entries) return messages::failure{directory.string() + ": " + entries.error()};
  std::erase_if(*entries, [](const auto& one) { return one.what != directory_entry::kind::file; });
  return entries;
}

std::string write_decrypted(const std::filesystem::path& file, std::string_view content) {
  using std::filesystem::perms;
  std::error_code reported_below;
  std::filesystem::create_directories(file.parent_path(), reported_below);
  pending_file next(file);
  const auto problem = next.write(content, perms::owner_read | perms::owner_write);
  return problem.empty() ? next.publish(false) : problem;
}

bool is_always_readable(const std::filesystem::path& name) {
  return name == manifest_file || name == pending_manifest_file || name == tree_heads_file ||
         name == expiry_file;
}

}  // namespace

messages::result<decrypted_file, std::string> decrypt_file(const std::filesystem::path& file,
                                                           const file_cipher& cipher) {
  if (const auto start = optimizers::read_part(file, 0, 1); !start) {
    return messages::failure{start.error()};
  }
  auto out = decrypt_any(file, cipher);
  if (!out) return messages::failure{file.string() + ": " + out.error().text};
  return *std::move(out);
}

decryption_outcome decrypt_directory(const std::filesystem::path& directory,
                                     const std::filesystem::path& output,
                                     const file_cipher& cipher) {
  const auto entries = files_to_decrypt(directory);
  if (!entries) return {{}, {entries.error()}};
  decryption_outcome out;
  for (const auto& entry : *entries) {
    const auto opened = decrypt_any(entry.path, cipher);
    if (!opened && opened.error().why == sealed_file_refusal::unsealed) continue;
    auto target = output / entry.path.lexically_relative(directory);
    if (target.filename() == audit_log_file) target.replace_filename(decrypted_log_file);
    auto problem =
        opened ? write_decrypted(target, opened->content) : entry.name + ": " + opened.error().text;
    if (!problem.empty()) {
      out.problems.push_back(std::move(problem));
      continue;
    }
    out.written.push_back(entry.name);
    if (opened->torn) out.problems.push_back(entry.name + ": its last record is incomplete");
  }
  return out;
}

void check_encryption(const std::filesystem::path& directory, const file_cipher* cipher,
                      run_verification& found) {
  if (cipher == nullptr) {
    if (!messages::is_sealed_file(first_bytes_of(directory / "run.json"))) return;
    found.notes.emplace_back(
        "the files are encrypted; that they can be decrypted was not checked, which needs --key "
        "or --passphrase");
    return;
  }
  const auto entries = files_to_decrypt(directory);
  if (!entries) throw std::invalid_argument(entries.error());
  std::size_t decrypted = 0;
  std::size_t under_other_key = 0;
  for (const auto& entry : *entries) {
    if (is_always_readable(entry.path.filename())) continue;
    const auto opened = decrypt_any(entry.path, *cipher);
    if (opened) {
      ++decrypted;
    } else if (opened.error().why == sealed_file_refusal::damaged) {
      found.problems.push_back({file_problem::kind::changed, entry.name, opened.error().text});
      found.status = run_status::altered;
    } else {
      under_other_key += opened.error().why == sealed_file_refusal::wrong_key ? 1U : 0U;
      found.notes.push_back(entry.name + ": " + opened.error().text);
    }
  }
  if (decrypted == 0 && under_other_key > 0) {
    throw std::invalid_argument(directory.string() + ": " +
                                refusal_text(sealed_file_refusal::wrong_key));
  }
  found.notes.push_back(std::to_string(decrypted) + " files were decrypted in memory");
}

}  // namespace starling::actors
