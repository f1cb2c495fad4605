#include "actors/audit/manifest/directory_driver.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <stdexcept>
#include <system_error>

#include <fcntl.h>
#include <openssl/evp.h>
#include <sodium/core.h>
#include <sodium/randombytes.h>
#include <sys/stat.h>
#include <unistd.h>

#include "actors/system/durable_write_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "actors/system/private_file_driver.hpp"

namespace starling::actors {

namespace {

/// A larger subdirectory is not what a run has written, but a data set or a build.
constexpr std::size_t subdirectory_entries_max = 10'000;
constexpr std::uint64_t subdirectory_bytes_max = std::uint64_t{1} << 30U;

class file_hasher {
 public:
  file_hasher() {
    if (!state_ || EVP_DigestInit_ex(state_.get(), EVP_sha256(), nullptr) != 1) {
      throw std::runtime_error("OpenSSL has no SHA-256");
    }
  }
  void add(std::string_view piece) {
    EVP_DigestUpdate(state_.get(), piece.data(), piece.size());
    size_ += piece.size();
  }
  file_digest finish() {
    std::array<std::byte, 32> hash{};
    EVP_DigestFinal_ex(state_.get(), messages::sodium_output(hash), nullptr);
    return {messages::to_hex(hash), size_};
  }

 private:
  std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> state_{EVP_MD_CTX_new(), EVP_MD_CTX_free};
  std::uint64_t size_ = 0;
};

directory_entry entry_of(const std::filesystem::directory_entry& found, const std::string& parent) {
  directory_entry entry{parent + manifest_name(found.path().filename().native()), found.path()};
  std::error_code unknown;
  if (found.is_regular_file(unknown)) {
    entry.what = directory_entry::kind::file;
    entry.size = found.file_size(unknown);
  } else if (found.is_directory(unknown) && !found.is_symlink(unknown)) {
    entry.what = directory_entry::kind::directory;
    entry.name += '/';
  }
  return entry;
}

/// Such a file grows after the manifest has been written.
bool is_standard_stream(const std::filesystem::path& file) {
  struct stat named{};
  if (::stat(file.c_str(), &named) != 0) return false;
  return std::ranges::any_of(std::array{STDOUT_FILENO, STDERR_FILENO}, [&](int stream) {
    struct stat own{};
    return ::fstat(stream, &own) == 0 && own.st_dev == named.st_dev && own.st_ino == named.st_ino;
  });
}

bool has_no_manifest(const directory_entry& directory) {
  std::error_code unknown;
  return !std::filesystem::is_regular_file(directory.path / manifest_file, unknown);
}

void add_entry(manifest& to, const std::string& name, const directory_entry& entry) {
  const bool nested = entry.what == directory_entry::kind::directory;
  const auto file = nested ? entry.path / manifest_file : entry.path;
  const auto digest = digest_of_file(file);
  if (!digest || is_standard_stream(file)) {
    to.excluded.insert(name);
    return;
  }
  to.files[nested ? name + manifest_file : name] = *digest;
  if (nested) to.nested.insert(name);
}

void add_subdirectory(manifest& to, const directory_entry& directory) {
  const auto entries = list_directory(directory.path, has_no_manifest, subdirectory_entries_max);
  std::uint64_t bytes = 0;
  for (std::size_t i = 0; entries && i < entries->size(); ++i) bytes += (*entries)[i].size;
  if (!entries || bytes > subdirectory_bytes_max) {
    to.excluded.insert(directory.name);
    return;
  }
  for (const auto& entry : *entries) add_entry(to, directory.name + entry.name, entry);
}

/// The pending manifest becomes the manifest in one step, so exactly one of them exists.
std::string publish_manifest(const std::filesystem::path& directory, std::string_view text) {
  auto problem =
      pending_file(directory / pending_manifest_file).replace_with(text, private_file_mode);
  if (!problem.empty()) return problem;
  const auto target = directory / manifest_file;
  if (::rename((directory / pending_manifest_file).c_str(), target.c_str()) != 0) {
    return why(target, "cannot be written");
  }
  flush_directory(directory);
  return {};
}

}  // namespace

directory_signer one_time_signer() {
  if (sodium_init() < 0) throw std::runtime_error("libsodium cannot be used here");
  messages::signing_seed seed;
  randombytes_buf(seed.mutate().data(), messages::signing_seed::size);
  return {std::make_shared<const messages::signing_pair>(seed), true};
}

messages::result<std::vector<directory_entry>, std::string> list_directory(
    const std::filesystem::path& directory,
    const std::function<bool(const directory_entry&)>& descend, std::size_t entries_max) {
  std::vector<directory_entry> entries;
  std::vector<directory_entry> ahead{{"", directory, directory_entry::kind::directory}};
  std::size_t found = 0;
  while (!ahead.empty()) {
    auto next = std::move(ahead.back());
    ahead.pop_back();
    std::error_code error;
    for (std::filesystem::directory_iterator at(next.path, error), end; !error && at != end;
         at.increment(error)) {
      if (++found > entries_max) {
        return messages::failure{"it has more than " + std::to_string(entries_max) + " entries"};
      }
      auto entry = entry_of(*at, next.name);
      const bool deeper = entry.what == directory_entry::kind::directory && descend(entry);
      (deeper ? ahead : entries).push_back(std::move(entry));
    }
    if (error && next.name.empty()) return messages::failure{error.message()};
    if (error) entries.push_back(std::move(next));
  }
  std::ranges::sort(entries, {}, &directory_entry::name);
  return entries;
}

std::string read_pieces(const std::filesystem::path& file,
                        const std::function<void(std::string_view)>& use) {
  struct stat found{};
  if (::stat(file.c_str(), &found) != 0) return std::generic_category().message(errno);
  if (!S_ISREG(found.st_mode)) return "it is not a regular file";
  const descriptor input(::open(file.c_str(), O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC));
  if (!input.open()) return std::generic_category().message(errno);
  auto left = static_cast<std::size_t>(found.st_size);
  std::string piece(std::min(left, std::size_t{1} << 18U), '\0');
  while (left > 0) {
    const auto count = ::read(input.number(), piece.data(), std::min(left, piece.size()));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return std::generic_category().message(errno);
    if (count == 0) break;
    use({piece.data(), static_cast<std::size_t>(count)});
    left -= static_cast<std::size_t>(count);
  }
  return {};
}

messages::result<std::string, std::string> read_bounded(const std::filesystem::path& file,
                                                        std::size_t bytes_max) {
  std::error_code error;
  if (std::filesystem::file_size(file, error) > bytes_max && !error) {
    return messages::failure{"it is larger than " + std::to_string(bytes_max >> 20U) + " MiB"};
  }
  std::string text;
  auto problem = read_pieces(file, [&text](std::string_view piece) { text += piece; });
  if (!problem.empty()) return messages::failure{std::move(problem)};
  return text;
}

file_digest digest_of(std::string_view content) {
  file_hasher hash;
  hash.add(content);
  return hash.finish();
}

messages::result<file_digest, std::string> digest_of_file(const std::filesystem::path& file) {
  file_hasher hash;
  auto problem = read_pieces(file, [&hash](std::string_view piece) { hash.add(piece); });
  if (!problem.empty()) return messages::failure{std::move(problem)};
  return hash.finish();
}

std::string write_manifest(const std::filesystem::path& directory, const directory_signer& signer,
                           const std::vector<std::string>& unlisted) {
  const auto cannot = (directory / manifest_file).string() + ": cannot be written: ";
  remove_abandoned_parts(directory / pending_manifest_file);
  const auto entries =
      list_directory(directory, [](const directory_entry&) { return false; }, manifest_files_max);
  if (!entries) return cannot + directory.string() + ": " + entries.error();
  manifest content{.host = signer.host, .one_time_key = signer.one_time};
  content.excluded.insert(unlisted.begin(), unlisted.end());
  for (const auto& entry : *entries) {
    const bool own = entry.name == manifest_file || entry.name == pending_manifest_file;
    if (own || content.excluded.contains(entry.name)) continue;
    if (entry.what == directory_entry::kind::directory && has_no_manifest(entry)) {
      add_subdirectory(content, entry);
    } else {
      add_entry(content, entry.name, entry);
    }
    if (content.files.size() > manifest_files_max) return cannot + "more than 200,000 files";
  }
  const auto text = sign_manifest(content, *signer.key);
  if (text.size() > manifest_bytes_max) return cannot + "it would be larger than 64 MiB";
  return publish_manifest(directory, text);
}

}  // namespace starling::actors
