#include "deploy/library/state/key_file_driver.hpp"

#include <algorithm>
#include <cerrno>
#include <stdexcept>
#include <string_view>
#include <system_error>
#include <type_traits>
#include <utility>

#include <fcntl.h>
#include <sodium/core.h>
#include <sodium/randombytes.h>
#include <sys/stat.h>
#include <unistd.h>

#include "actors/system/pending_file_driver.hpp"

namespace starling::deploy {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
constexpr fs::perms owner_only = fs::perms::owner_read | fs::perms::owner_write;
constexpr fs::perms everybody_reads = owner_only | fs::perms::group_read | fs::perms::others_read;

/// Also where a link leads nowhere: somebody else may have put it there. A device or a pipe takes a
/// key and loses nothing.
bool is_in_the_way(const fs::path& path) {
  std::error_code error;
  return fs::exists(fs::symlink_status(path, error)) && !actors::place_of(path).as_it_is;
}

/// The text of a file that its owner alone may read; wipe it after use.
messages::result<std::string, std::string> read_secret(const fs::path& key_file) {
  const actors::descriptor file(::open(key_file.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat found {};
  if (!file.open() || ::fstat(file.number(), &found) != 0) {
    return messages::failure{actors::why(key_file, "cannot be read")};
  }
  if (!S_ISREG(found.st_mode)) return messages::failure{key_file.string() + " is not a file"};
  if ((found.st_mode & 077U) != 0) {
    return messages::failure{key_file.string() +
                             ": others than its owner may read it; chmod 600 it"};
  }
  std::string text(messages::key_text_max + 1, '\0');
  std::size_t size = 0;
  ssize_t got = 1;
  while (size < text.size() && got > 0) {
    got = ::read(file.number(), text.data() + size, text.size() - size);
    if (got < 0 && errno == EINTR)
      got = 1;
    else if (got > 0)
      size += static_cast<std::size_t>(got);
  }
  if (got < 0) return messages::failure{actors::why(key_file, "cannot be read")};
  text.resize(size);
  return text;
}

/// What `parse` makes of such a text.
template <class Parse>
auto read_keys(const fs::path& key_file, Parse parse)
    -> messages::result<std::remove_cvref_t<decltype(*parse({}))>, std::string> {
  auto text = read_secret(key_file);
  if (!text) return messages::failure{text.error()};
  // Editors on Windows add both.
  const auto end = std::remove(text->begin(), text->end(), '\r');
  std::string_view lines(text->data(), static_cast<std::size_t>(end - text->begin()));
  if (lines.starts_with(byte_order_mark)) lines.remove_prefix(byte_order_mark.size());
  auto keys = parse(lines);
  sodium_memzero(text->data(), text->size());
  if (keys) return *std::move(keys);
  return messages::failure{key_file.string() +
                           ": holds no keys: " + std::string(to_string(keys.error()))};
}

}  // namespace

messages::identity_seeds fresh_seeds() {
  if (sodium_init() < 0) throw std::runtime_error("libsodium cannot be used here");
  messages::identity_seeds seeds;
  randombytes_buf(seeds.signing.mutate().data(), seeds.signing.size);
  randombytes_buf(seeds.agreement.mutate().data(), seeds.agreement.size);
  return seeds;
}

fs::path public_file(const fs::path& key_file) {
  return key_file.string() + ".pub";
}

std::string write_key_files(const fs::path& key_file, const messages::identity_seeds& seeds,
                            bool replace) {
  const auto shown = public_file(key_file);
  for (const auto& path : {key_file, shown}) {
    if (!replace && is_in_the_way(path))
      return path.string() + " is there already; --force replaces it";
  }
  const messages::identity self(seeds.signing, seeds.agreement);
  actors::pending_file secret_part(key_file);
  actors::pending_file public_part(shown);
  std::string text = messages::secret_text(seeds);
  std::string problem = secret_part.write(text, owner_only);
  sodium_memzero(text.data(), text.size());
  if (secret_part.place().as_it_is) return problem;  // there is nothing that could lie beside it
  if (problem.empty()) problem = public_part.write(messages::public_text(self), everybody_reads);
  if (problem.empty()) problem = secret_part.publish(replace);
  if (problem.empty()) problem = public_part.publish(replace);
  return problem;
}

messages::result<messages::identity_seeds, std::string> read_key_file(const fs::path& key_file) {
  return read_keys(key_file, messages::seeds_from_text);
}

messages::file_salt fresh_salt() {
  if (sodium_init() < 0) throw std::runtime_error("libsodium cannot be used here");
  messages::file_salt salt;
  randombytes_buf(salt.value.data(), salt.value.size());
  return salt;
}

messages::file_key fresh_file_key() {
  if (sodium_init() < 0) throw std::runtime_error("libsodium cannot be used here");
  messages::file_key key;
  randombytes_buf(key.mutate().data(), messages::file_key::size);
  return key;
}

std::string write_file_key(const fs::path& key_file, const messages::file_key& key, bool replace) {
  actors::pending_file part(key_file);
  std::string text = messages::secret_text(key);
  std::string problem = part.write(text, owner_only);
  sodium_memzero(text.data(), text.size());
  return problem.empty() ? part.publish(replace) : problem;
}

messages::result<messages::file_key, std::string> read_file_key(const fs::path& key_file) {
  return read_keys(key_file, messages::file_key_from_text);
}

messages::passphrase_salt fresh_passphrase_salt() {
  if (sodium_init() < 0) throw std::runtime_error("libsodium cannot be used here");
  messages::passphrase_salt salt;
  randombytes_buf(salt.value.data(), salt.size);
  return salt;
}

messages::result<std::string, std::string> read_passphrase(const fs::path& file) {
  auto text = read_secret(file);
  if (!text) return text;
  text->resize(std::min(text->find_first_of("\r\n"), text->size()));
  if (text->size() >= messages::passphrase_min) {
    if (text->starts_with(byte_order_mark)) text->erase(0, byte_order_mark.size());
    return text;
  }
  return messages::failure{file.string() + ": its first line is not a passphrase: at least " +
                           std::to_string(messages::passphrase_min) + " characters"};
}

}  // namespace starling::deploy
