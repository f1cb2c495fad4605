#include "deploy/library/state/token_file_driver.hpp"

#include <algorithm>
#include <stdexcept>

#include "actors/system/pending_file_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "messages/types/octets.hpp"

namespace starling::deploy {

std::string fresh_token() {
  constexpr std::size_t token_bytes = 24;
  return messages::to_hex(fresh_salt().bytes().first(token_bytes));
}

messages::result<std::string, std::string> read_token_file(const std::filesystem::path& file) {
  constexpr std::size_t token_size_min = 16;
  auto line = read_passphrase(file);
  if (!line) return line;
  if (line->size() >= token_size_min &&
      std::ranges::all_of(*line, [](char c) { return c > ' ' && c <= '~'; }))
    return line;
  return messages::failure{file.string() +
                           ": a token needs at least 16 printable ASCII characters; `openssl rand "
                           "-hex 24` makes one"};
}

std::string stored_token(const std::filesystem::path& file) {
  using std::filesystem::perms;
  const auto folder = file.parent_path();
  if (!folder.empty() && create_directories(folder)) permissions(folder, perms::owner_all);
  std::string problem;
  if (!exists(file)) {
    actors::pending_file part(file);
    problem = part.write(fresh_token() + '\n', perms::owner_read | perms::owner_write);
    if (problem.empty()) problem = part.publish(false);  // it fails if another was quicker
  }
  auto token = read_token_file(file);
  if (!token) throw std::runtime_error(problem.empty() ? token.error() : problem);
  return *std::move(token);
}

}  // namespace starling::deploy
