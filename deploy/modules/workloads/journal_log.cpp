#include "deploy/modules/workloads/journal_log.hpp"

#include <algorithm>
#include <cstring>

namespace starling::deploy {

namespace {

std::string with_number_first(std::uint64_t number, std::string_view rest) {
  return std::string(reinterpret_cast<const char*>(&number), sizeof(number)).append(rest);
}

/// False if the text is too short.
bool take_number(std::string_view& text, std::uint64_t& number) {
  if (text.size() < sizeof(number)) return false;
  std::memcpy(&number, text.data(), sizeof(number));
  text.remove_prefix(sizeof(number));
  return true;
}

}  // namespace

std::string journal_log_record(std::uint64_t offset, std::span<const std::byte> added,
                               const messages::file_key& key, const messages::file_salt& salt) {
  const std::string_view bytes(reinterpret_cast<const char*>(added.data()), added.size());
  const auto sealed = messages::seal_file(with_number_first(offset, bytes), key, salt);
  return with_number_first(sealed.size(), sealed);
}

bool extend_from_log(std::vector<std::byte>& journal, std::string_view log,
                     const messages::file_key& key) {
  for (std::uint64_t size = 0; take_number(log, size);) {
    const auto opened = messages::open_file(log.substr(0, size), key);
    if (!opened) return log.find(messages::sealed_file_begin, 1) == log.npos;
    log.remove_prefix(std::min<std::uint64_t>(size, log.size()));
    std::string_view content = *opened;
    std::uint64_t offset = 0;
    if (!take_number(content, offset) || offset > journal.size()) return false;
    if (offset < journal.size()) continue;  // a checkpoint ends where a record does
    const auto added = std::as_bytes(std::span(content));
    journal.insert(journal.end(), added.begin(), added.end());
  }
  return true;
}

}  // namespace starling::deploy
