#include "actors/audit/log/log_file_driver.hpp"

#include <cerrno>
#include <system_error>

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "actors/audit/log/log_reader.hpp"
#include "actors/audit/log/log_records.hpp"
#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/system/durable_write_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "actors/system/private_file_driver.hpp"

namespace starling::actors {

namespace {

std::string replace_file(const std::filesystem::path& path, std::string_view content) {
  return pending_file(path, pending_file::reader::expected)
      .replace_with(content, private_file_mode);
}

}  // namespace

messages::result<earlier_log, std::string> read_earlier_log(
    const log_storage& storage, const std::function<void(const messages::merkle_hash&)>& on_leaf) {
  const auto text = storage.read_heads();
  if (!text) return messages::failure{std::string(tree_heads_file) + ": " + text.error()};
  auto heads = parse_tree_heads(*text);
  if (!heads) return messages::failure{std::string(tree_heads_file) + ": " + heads.error()};
  const auto signed_head = heads->own.note.head;
  messages::merkle_frontier prefix;
  log_reader reader([&](const messages::merkle_hash& leaf) {
    if (prefix.size() < signed_head.size) prefix.append(leaf);
    on_leaf(leaf);
  });
  auto problem = storage.read_log([&](std::string_view piece) { reader.read(piece); });
  if (!problem.empty()) return messages::failure{std::move(problem)};
  if (reader.too_long() || prefix.head() != signed_head) {
    return messages::failure{"it does not match its signed tree head"};
  }
  const auto result = parse_result_line(reader.last_record());
  return earlier_log{*std::move(heads), reader.bytes(), result && result->succeeded};
}

bool log_file::empty() const {
  std::error_code absent;
  return std::filesystem::file_size(directory_ / audit_log_file, absent) == 0 || absent;
}

messages::result<std::string, std::string> log_file::read_heads() const {
  return read_bounded(directory_ / tree_heads_file, tree_heads_bytes_max);
}

std::string log_file::read_log(const piece_reader& take) const {
  return read_pieces(directory_ / audit_log_file, take);
}

std::string log_file::mark_unfinished() const {
  const auto marker = directory_ / pending_manifest_file;
  if (::rename((directory_ / manifest_file).c_str(), marker.c_str()) != 0 && errno != ENOENT) {
    return why(marker, "cannot be written");
  }
  return replace_file(marker, "The run in this folder has not finished.\n");
}

std::string log_file::open(std::uint64_t kept_bytes, const std::string& backup_id) {
  const auto path = directory_ / audit_log_file;
  const auto heads = directory_ / tree_heads_file;
  make_private_file(path);
  log_ = descriptor(::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_NONBLOCK | O_CLOEXEC,
                           static_cast<mode_t>(private_file_mode)));
  if (!log_.open()) return why(path, "cannot be written");
  if (::flock(log_.number(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
    return path.string() + ": another run is writing it";
  }
  if (auto problem = mark_unfinished(); !problem.empty()) return problem;
  std::error_code error;
  if (!backup_id.empty()) {
    std::filesystem::copy_file(path, directory_ / ("audit-log.before-" + backup_id + ".jsonl"),
                               error);
    if (error) return path.string() + ": cannot be copied: " + error.message();
    std::filesystem::rename(heads, directory_ / ("tree-heads.before-" + backup_id + ".json"),
                            error);
  }
  remove_abandoned_parts(heads);
  std::filesystem::remove(directory_ / expiry_file, error);
  if (kept_bytes == 0) std::filesystem::remove(heads, error);
  size_ = kept_bytes;
  const bool cut = ::ftruncate(log_.number(), static_cast<off_t>(kept_bytes)) == 0;
  return cut ? std::string() : why(path, "cannot be written");
}

std::string log_file::append(std::string_view lines) {
  // After a failure, the file may end with a part of the lines that are now written again.
  torn_ = (torn_ && ::ftruncate(log_.number(), static_cast<off_t>(size_)) != 0) ||
          !write_fully(log_.number(), lines);
  if (torn_) return why(directory_ / audit_log_file, "cannot be written");
  size_ += lines.size();
  return {};
}

std::string log_file::sync(std::string_view heads) {
  if (!flush_file(log_.number())) {
    return why(directory_ / audit_log_file, "cannot be written");
  }
  return replace_file(directory_ / tree_heads_file, heads);
}

void log_file::close() {
  if (log_.open()) ::flock(log_.number(), LOCK_UN);  // a forked child may share the descriptor
  log_.close();
}

}  // namespace starling::actors
