#include "actors/audit/verification_driver.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "actors/audit/log_check.hpp"
#include "actors/audit/retention/expiry_record.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/text/printable.hpp"

namespace starling::actors {

namespace {

using problem_kind = file_problem::kind;

constexpr std::size_t nesting_max = 16;

bool is_present(const std::filesystem::path& path) {
  std::error_code unknown;
  return std::filesystem::exists(std::filesystem::symlink_status(path, unknown));
}

messages::result<tree_heads, std::string> read_tree_heads(const std::filesystem::path& directory) {
  const auto text = read_bounded(directory / tree_heads_file, tree_heads_bytes_max);
  if (!text) return messages::failure{text.error()};
  return parse_tree_heads(*text);
}

void require_peer_id(const std::string& text) {
  if (messages::is_lowercase_hex(text, 64)) return;
  throw std::invalid_argument("'" + messages::printable(text) +
                              "' is not a peer id (accepted: 64 lowercase hexadecimal digits)");
}

std::vector<witness_view> read_views(const run_trust& trust) {
  std::vector<witness_view> views;
  for (const auto& directory : trust.witness_directories) {
    auto heads = read_tree_heads(directory);
    if (!heads) {
      throw std::invalid_argument((directory / tree_heads_file).string() + ": " + heads.error());
    }
    views.push_back({messages::printable(directory.string()), *std::move(heads)});
  }
  return views;
}

class directory_check {
 public:
  directory_check(std::filesystem::path directory, const run_trust& trust,
                  const derived_files_check& derived, std::size_t depth)
      : directory_(std::move(directory)), trust_(trust), derived_(derived), depth_(depth) {}

  run_verification run() && {
    if (is_present(directory_ / manifest_file)) {
      check_finished();
    } else if (is_present(directory_ / pending_manifest_file)) {
      out_.status = run_status::unfinished;
      read_expiry(false);
      if (is_present(directory_ / tree_heads_file)) check_log(nullptr);
    } else if (is_present(directory_ / audit_log_file) ||
               is_present(directory_ / tree_heads_file)) {
      add(problem_kind::missing, manifest_file, "missing");
    }
    const bool altered = std::ranges::any_of(
        out_.problems, [](const auto& one) { return one.what != problem_kind::untrusted; });
    if (!out_.problems.empty()) out_.status = altered ? run_status::altered : run_status::untrusted;
    return std::move(out_);
  }

 private:
  void add(problem_kind what, std::string file, std::string detail) {
    out_.problems.push_back({what, std::move(file), std::move(detail)});
  }
  [[nodiscard]] bool has_problem(const std::string& file) const {
    return std::ranges::count(out_.problems, file, &file_problem::file) > 0;
  }

  void check_signer(const messages::verification_key& key, const char* file) {
    out_.signer = messages::to_hex(messages::peer_id_of(key).bytes());
    out_.signer_trusted = out_.signer == trust_.signer;
    if (trust_.signer.empty() || out_.signer_trusted) return;
    add(problem_kind::untrusted, file, "signed by " + out_.signer + ", not by " + trust_.signer);
  }

  [[nodiscard]] messages::wall_time now() const {
    return trust_.now.value_or(
        std::chrono::time_point_cast<std::chrono::microseconds>(std::chrono::system_clock::now()));
  }

  /// Sets `expiry_` where there is a valid record of one. `check_log` ties it to the signed head.
  void read_expiry(bool finished) {
    if (!is_present(directory_ / expiry_file)) return;
    const auto text = read_bounded(directory_ / expiry_file, expiry_bytes_max);
    if (!text) return add(problem_kind::changed, expiry_file, text.error());
    auto record = parse_expiry(*text);
    if (!record) return add(problem_kind::changed, expiry_file, record.error());
    auto retention = check_expiry(*record, finished, now());
    if (!retention) return add(problem_kind::changed, expiry_file, retention.error());
    out_.notes.push_back("its retention ended at " + utc_text(retention->due()) +
                         ", and its files were deleted at " + utc_text(record->time));
    if (is_present(directory_ / audit_log_file)) {
      out_.notes.emplace_back("the deletion is incomplete: run `starling expire` again");
    }
    expiry_ = *std::move(record);
    expired_files_ = std::move(retention->policy);
    expired_files_.files.insert(audit_log_file);
    if (finished) out_.status = run_status::expired;
  }

  void check_finished() {
    const auto text = read_bounded(directory_ / manifest_file, manifest_bytes_max);
    if (!text) return add(problem_kind::changed, manifest_file, text.error());
    const auto listed = parse_manifest(*text);
    if (!listed) return add(problem_kind::changed, manifest_file, listed.error());
    out_.status = run_status::intact;
    out_.host = messages::printable(listed->host);
    out_.one_time_key = listed->one_time_key;
    check_signer(listed->signer, manifest_file);
    if (listed->files.contains(audit_log_file)) read_expiry(true);
    check_files(*listed);
    if (listed->files.contains(audit_log_file)) {
      if (!has_problem(audit_log_file) && !has_problem(tree_heads_file)) check_log(&*listed);
    } else if (!trust_.witnesses.empty() || !trust_.witness_directories.empty()) {
      add(problem_kind::untrusted, audit_log_file,
          "there is none for a witness to cover; name the folder of one run");
    }
    for (const auto& name : listed->excluded) {
      out_.notes.push_back(messages::printable(name) + " is not covered by the manifest");
    }
    if (derived_) derived_(directory_, out_);
  }

  void check_files(const manifest& listed) {
    const auto descend = [&](const directory_entry& entry) {
      return !listed.nested.contains(entry.name) && !listed.excluded.contains(entry.name);
    };
    const auto entries = list_directory(directory_, descend, 4 * manifest_files_max);
    if (!entries) return add(problem_kind::added, ".", entries.error());
    auto unseen = listed.files;
    for (const auto& entry : *entries) {
      const bool nested = listed.nested.contains(entry.name);
      const auto name = nested ? entry.name + manifest_file : entry.name;
      if (const auto expected = unseen.extract(name)) {
        check_file(name, nested ? entry.path / manifest_file : entry.path, expected.mapped());
        if (nested && !has_problem(name)) check_nested(entry);
      } else if (name != manifest_file && !listed.excluded.contains(name)) {
        const bool checked = name == expiry_file && (expiry_ || has_problem(name));
        if (!checked) add(problem_kind::added, name, "added");
      }
    }
    for (const auto& entry : unseen) {
      if (expired_files_.covers(entry.first)) continue;
      add(problem_kind::missing, messages::printable(entry.first), "missing");
    }
  }

  void check_file(const std::string& name, const std::filesystem::path& path,
                  const file_digest& expected) {
    ++out_.files;
    std::error_code unknown;
    const auto size = std::filesystem::file_size(path, unknown);
    if (!unknown && size != expected.size) {
      return add(problem_kind::changed, name,
                 "changed: " + std::to_string(size) + " bytes instead of " +
                     std::to_string(expected.size));
    }
    const auto found = digest_of_file(path);
    if (!found) return add(problem_kind::missing, name, "cannot be read: " + found.error());
    if (*found != expected) add(problem_kind::changed, name, "changed");
  }

  /// The hash of its manifest is signed here, so its own signer needs no trust.
  void check_nested(const directory_entry& entry) {
    if (depth_ == nesting_max) return add(problem_kind::changed, entry.name, "nested too deeply");
    const run_trust anyone{.now = trust_.now};
    auto inner = directory_check(entry.path, anyone, derived_, depth_ + 1).run();
    out_.files += inner.files;
    if (inner.status == run_status::expired) out_.status = inner.status;
    for (auto& one : inner.problems) add(one.what, entry.name + one.file, std::move(one.detail));
    for (const auto& note : inner.notes) out_.notes.push_back(entry.name + ": " + note);
  }

  void check_log(const manifest* listed) {
    auto heads = read_tree_heads(directory_);
    if (!heads) return add(problem_kind::changed, tree_heads_file, heads.error());
    if (listed == nullptr) check_signer(heads->own.key, tree_heads_file);
    log_check log(*std::move(heads), read_views(trust_));
    if (expiry_) {
      log.read_leaves(expiry_->leaves);
      return log.conclude(listed, trust_.witnesses, out_);
    }
    const auto problem = read_pieces(directory_ / audit_log_file,
                                     [&log](std::string_view piece) { log.read(piece); });
    if (!problem.empty()) {
      return add(problem_kind::missing, audit_log_file, "cannot be read: " + problem);
    }
    log.conclude(listed, trust_.witnesses, out_);
    if (listed == nullptr || !log.retention()) return;
    const auto due = log.retention()->due();
    out_.notes.push_back(now() < due ? "its files expire at " + utc_text(due)
                                     : "its files are overdue since " + utc_text(due) +
                                           ": `starling expire` deletes them");
  }

  std::filesystem::path directory_;
  const run_trust& trust_;
  const derived_files_check& derived_;
  std::size_t depth_;
  run_verification out_;
  std::optional<expiry_record> expiry_;
  retention_policy expired_files_;  ///< Covers nothing without `expiry_`.
};

}  // namespace

run_verification verify_directory(const std::filesystem::path& directory, const run_trust& trust,
                                  const derived_files_check& derived) {
  if (!trust.signer.empty()) require_peer_id(trust.signer);
  std::ranges::for_each(trust.witnesses, require_peer_id);
  std::error_code error;
  const std::filesystem::directory_iterator readable(directory, error);
  if (error) throw std::invalid_argument(directory.string() + ": " + error.message());
  return directory_check(directory, trust, derived, 0).run();
}

std::string extend_manifest(const std::filesystem::path& directory,
                            const directory_signer& signer) {
  run_trust trust;
  if (!signer.one_time) {
    trust.signer = messages::to_hex(messages::peer_id_of(signer.key->public_key()).bytes());
  }
  const auto found = verify_directory(directory, trust);
  if (found.status == run_status::unfinished || found.status == run_status::expired) return {};
  for (const auto& one : found.problems) {
    if (one.what != problem_kind::added) return (directory / one.file).string() + ": " + one.detail;
  }
  return write_manifest(directory, signer);
}

void remove_manifest(const std::filesystem::path& directory) {
  std::error_code absent;
  for (const char* name :
       {manifest_file, pending_manifest_file, audit_log_file, tree_heads_file, expiry_file}) {
    std::filesystem::remove(directory / name, absent);
  }
}

}  // namespace starling::actors
