#include "actors/audit/expiry_driver.hpp"

#include <algorithm>
#include <cerrno>
#include <optional>
#include <set>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include "actors/audit/log/log_reader.hpp"
#include "actors/audit/log/tree_heads.hpp"
#include "actors/audit/retention/expiry_record.hpp"
#include "actors/system/file_lock_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "actors/system/private_file_driver.hpp"
#include "messages/text/base64.hpp"

namespace starling::actors {

namespace {

using expiry_state = expiry_outcome::state;

bool is_plain_file(const std::filesystem::path& path) {
  std::error_code unknown;
  return std::filesystem::is_regular_file(std::filesystem::symlink_status(path, unknown));
}

bool has_entry(const std::filesystem::path& path) {
  std::error_code unknown;
  return std::filesystem::exists(std::filesystem::symlink_status(path, unknown));
}

/// Fails where a directory on the way has become a symbolic link since it was listed.
bool unlink_below(const std::filesystem::path& directory, const std::filesystem::path& relative) {
  constexpr int flags = O_RDONLY | O_DIRECTORY | O_CLOEXEC;
  descriptor at(::open(directory.c_str(), flags));
  for (const auto& part : relative.parent_path()) {
    if (at.open()) at = descriptor(::openat(at.number(), part.c_str(), flags | O_NOFOLLOW));
  }
  return at.open() && ::unlinkat(at.number(), relative.filename().c_str(), 0) == 0;
}

class directory_expiry {
 public:
  directory_expiry(std::filesystem::path directory, const expiry_options& options)
      : directory_(std::move(directory)), options_(options) {}

  expiry_outcome run() && {
    const auto log = directory_ / audit_log_file;
    if (!has_entry(log)) {
      if (has_entry(directory_ / expiry_file)) out_.what = expiry_state::expired_before;
      return std::move(out_);
    }
    // Holding the lock keeps a run from continuing the log meanwhile.
    const auto lock = file_lock::take(log, {});
    if (!lock && lock.error().what == lock_error::kind::no_file) {
      fail(why(audit_log_file, "cannot be read"));
    } else if (!lock && lock.error().what == lock_error::kind::held) {
      out_.what = expiry_state::running;
    } else if (read_log() && is_due() && choose_files() && !options_.dry_run) {
      delete_files();
    }
    return std::move(out_);
  }

 private:
  bool fail(std::string problem) {
    out_.what = expiry_state::failed;
    out_.problems.push_back(std::move(problem));
    return false;
  }

  void take_line(std::string_view line) {
    record_.leaves.push_back(messages::leaf_hash(messages::text_bytes(line)));
    const auto head = parse_line_head(line);
    if (!head) return;
    last_time_ = std::max(last_time_, head->time);
    if (head->type == "start") retention_.reset();
    if (head->type == "retention") {
      retention_ = parse_retention_line(line);
      record_.retention_line = line;
    }
    if (const auto result = head->type == "result" ? parse_result_line(line) : std::nullopt) {
      for (const auto& file : result->files) results_[manifest_name(file.first)] = file.second;
    }
  }

  /// Takes the signed records. Returns whether they are intact and have a retention.
  bool read_log() {
    const auto text = read_bounded(directory_ / tree_heads_file, tree_heads_bytes_max);
    const auto heads = parse_tree_heads(text ? *text : "");
    if (!heads) return fail(tree_heads_file + (": " + (text ? heads.error() : text.error())));
    const auto& head = heads->own.note.head;
    log_reader reader([](const messages::merkle_hash&) {},
                      [&](std::string_view line) {
                        if (record_.leaves.size() < head.size) take_line(line);
                      });
    const auto problem = read_pieces(directory_ / audit_log_file,
                                     [&reader](std::string_view piece) { reader.read(piece); });
    if (!problem.empty()) return fail(audit_log_file + (": " + problem));
    messages::merkle_frontier tree;
    for (const auto& leaf : record_.leaves) tree.append(leaf);
    if (tree.head() == head) return retention_.has_value();
    return fail(std::string(audit_log_file) +
                " does not match its signed tree head, so its retention is unknown");
  }

  bool is_due() {
    finished_ = has_entry(directory_ / manifest_file);
    out_.due = retention_->due();
    if (!finished_) out_.due += last_time_ - retention_->time;
    out_.what = options_.now < out_.due ? expiry_state::not_due : expiry_state::expired;
    return out_.what == expiry_state::expired;
  }

  /// Whether the run has named this file, or its page was redrawn from the run's files.
  [[nodiscard]] bool is_named(const directory_entry& entry) const {
    if (retention_->policy.covers(entry.name)) return true;
    if (finished_) return entry.name == compared_file && !differing_.contains(entry.name);
    const std::string whole(without_part_suffix(entry.name));
    if (whole != entry.name) return results_.contains(whole);
    const auto result = results_.find(entry.name);
    if (result == results_.end()) return false;
    const auto digest = digest_of_file(entry.path);
    return digest && digest->sha256 == result->second;
  }

  bool choose_files() {
    const auto found = verify_directory(directory_, {.now = options_.now}, options_.derived);
    for (const auto& one : found.problems) {
      if (one.file == manifest_file || one.file == tree_heads_file || one.file == audit_log_file) {
        return fail(one.file + " does not verify: " + one.detail);
      }
      differing_.insert(one.file);
    }
    const auto is_own = [](const directory_entry& entry) {
      return !has_entry(entry.path / tree_heads_file);
    };
    const auto entries = list_directory(directory_, is_own, 4 * manifest_files_max);
    if (!entries) return fail(entries.error());
    for (const auto& entry : *entries) {
      const auto& name = entry.name;
      if (name == manifest_file || name == pending_manifest_file || name == tree_heads_file ||
          name == audit_log_file || name == expiry_file) {
        continue;
      }
      if (!is_named(entry)) {
        out_.kept.push_back(name);
      } else if (differing_.contains(name) || !is_plain_file(entry.path)) {
        out_.problems.push_back(name + " is not the file that the run wrote, and is kept");
      } else {
        chosen_.push_back(entry.path.lexically_relative(directory_));
        out_.deleted.push_back(name);
      }
    }
    chosen_.emplace_back(audit_log_file);
    out_.deleted.emplace_back(audit_log_file);
    return true;
  }

  /// The record comes first and the log goes last, so that an interrupted expiry can be repeated.
  void delete_files() {
    record_.time = options_.now;
    record_.deleted = std::exchange(out_.deleted, {});
    if (auto problem = write_record(); !problem.empty()) {
      fail(std::move(problem));
      return;
    }
    for (std::size_t i = 0; i < chosen_.size(); ++i) {
      if (i + 1 == chosen_.size() && out_.what == expiry_state::failed) return;
      if (unlink_below(directory_, chosen_[i])) {
        out_.deleted.push_back(record_.deleted[i]);
      } else {
        fail(why(record_.deleted[i], "cannot be deleted"));
      }
    }
  }

  std::string write_record() {
    const auto path = directory_ / expiry_file;
    if (has_entry(path) && !is_plain_file(path)) {
      return std::string(expiry_file) + " is not a regular file";
    }
    const auto earlier_text = read_bounded(path, expiry_bytes_max);
    auto whole = record_;
    if (const auto earlier = parse_expiry(earlier_text ? *earlier_text : "")) {
      std::set<std::string> names(earlier->deleted.begin(), earlier->deleted.end());
      names.insert(whole.deleted.begin(), whole.deleted.end());
      whole.deleted.assign(names.begin(), names.end());
    }
    const auto text = to_json(whole);
    if (text.size() > expiry_bytes_max) return "the leaf hashes would take more than 512 MiB";
    remove_abandoned_parts(path);
    return pending_file(path).replace_with(text, private_file_mode);
  }

  static constexpr const char* compared_file = "compared.json";

  std::filesystem::path directory_;
  const expiry_options& options_;
  expiry_outcome out_;
  expiry_record record_;
  std::optional<logged_retention> retention_;
  messages::wall_time last_time_{};
  file_digests results_;  ///< What earlier processes of an unfinished run have written.
  bool finished_ = false;
  std::set<std::string> differing_;            ///< From the manifest.
  std::vector<std::filesystem::path> chosen_;  ///< In the order of `deleted`; the log is last.
};

}  // namespace

expiry_outcome expire_directory(const std::filesystem::path& directory,
                                const expiry_options& options) {
  return directory_expiry(directory, options).run();
}

found_runs find_run_directories(const std::filesystem::path& root) {
  found_runs out;
  for (std::vector ahead{root}; !ahead.empty();) {
    const auto next = std::move(ahead.back());
    ahead.pop_back();
    std::error_code error;
    for (std::filesystem::directory_iterator at(next, error), end; !error && at != end;
         at.increment(error)) {
      std::error_code unknown;
      if (!at->is_symlink(unknown) && at->is_directory(unknown)) ahead.push_back(at->path());
    }
    if (error) {
      out.problems.push_back(next.string() + ": " + error.message());
    } else if (has_entry(next / tree_heads_file)) {
      out.directories.push_back(next);
    }
  }
  std::ranges::sort(out.directories);
  return out;
}

}  // namespace starling::actors
