#include "actors/audit/log_check.hpp"

#include <algorithm>
#include <utility>

#include "actors/audit/log/log_records.hpp"

namespace starling::actors {

namespace {

std::string peer_text(const messages::verification_key& key) {
  return messages::to_hex(messages::peer_id_of(key).bytes());
}

void log_differs(run_verification& out, std::string detail) {
  out.problems.push_back({file_problem::kind::changed, audit_log_file, std::move(detail)});
}

void log_untrusted(run_verification& out, std::string detail) {
  out.problems.push_back({file_problem::kind::untrusted, audit_log_file, std::move(detail)});
}

}  // namespace

log_check::log_check(tree_heads heads, std::vector<witness_view> views)
    : heads_(std::move(heads)),
      views_(std::move(views)),
      reader_([this](const messages::merkle_hash& leaf) { add_leaf(leaf); },
              [this](std::string_view line) { take_record(line); }) {
  roots_[heads_.own.note.head.size] = {};
  for (const auto& one : heads_.cosigned) roots_[one.note.head.size] = {};
  for (const auto& view : views_) {
    for (const auto& one : view.heads.witnessed) roots_[one.note.head.size] = {};
  }
  roots_[0] = tree_.head().root;
}

void log_check::add_leaf(const messages::merkle_hash& leaf) {
  tree_.append(leaf);
  const auto wanted = roots_.find(tree_.size());
  if (wanted != roots_.end()) wanted->second = tree_.head().root;
}

void log_check::take_record(std::string_view line) {
  const auto head = parse_line_head(line);
  if (head && (head->type == "start" || head->type == "retention")) {
    retention_ = parse_retention_line(line);
  }
}

void log_check::read_leaves(const std::vector<messages::merkle_hash>& leaves) {
  expired_ = true;
  for (const auto& leaf : leaves) add_leaf(leaf);
}

bool log_check::extends(const messages::tree_head& head) const {
  return head.size <= tree_.size() && roots_.at(head.size) == head.root;
}

void log_check::check_heads(bool finished, run_verification& out) const {
  const auto& head = heads_.own.note.head;
  const auto size = std::to_string(head.size);
  if (reader_.too_long()) return log_differs(out, "a record is longer than 32 MiB");
  if (tree_.size() < head.size) {
    return log_differs(out, "truncated to " + std::to_string(tree_.size()) + " of the " + size +
                                " records that were signed");
  }
  if (!extends(head)) return log_differs(out, "its " + size + " signed records have been changed");
  if ((finished || expired_) && (tree_.size() > head.size || reader_.torn())) {
    return log_differs(out, "it continues after its " + size + " signed records");
  }
  out.records = head.size;
  for (const auto& [key, note] : heads_.cosigned) {
    if (extends(note.head)) {
      out.cosignatures.push_back(
          {peer_text(key), note.head.size, cosigned_at(note, key).value_or(0)});
    } else {
      log_differs(out, "it is not the history that " + peer_text(key) + " has cosigned");
    }
  }
}

/// The last record ties the files to the log, and so to the witnesses.
void log_check::check_result(const manifest& files, bool witnessed, run_verification& out) const {
  if (witnessed && heads_.own.key != files.signer) {
    log_untrusted(out, "it is not the log of the signer");
  }
  if (expired_) return;
  const auto result = parse_result_line(reader_.last_record());
  if (!result) return log_differs(out, "it does not end with the result of a run");
  for (const auto& [name, sha256] : result->files) {
    const auto listed = files.files.find(manifest_name(name));
    if (listed != files.files.end() && listed->second.sha256 == sha256) continue;
    out.problems.push_back({file_problem::kind::changed, manifest_name(name),
                            "the manifest does not list the file that the audit log records"});
  }
  if (!witnessed) return;
  for (const auto& entry : files.files) {
    const auto& name = entry.first;
    if (result->files.contains(name) || name == audit_log_file || name == tree_heads_file) continue;
    out.notes.push_back(name + " is signed, but no witness covers it");
  }
}

void log_check::check_witness(const std::string& peer, run_verification& out) const {
  const auto found = std::ranges::find(out.cosignatures, peer, &log_cosignature::witness);
  if (peer == peer_text(heads_.own.key)) {
    log_untrusted(out, peer + " is its author, and cannot be its witness");
  } else if (found == out.cosignatures.end()) {
    log_untrusted(out, "it has no cosignature of " + peer);
  } else if (found->records < tree_.size()) {
    log_untrusted(out, peer + " has cosigned only the first " + std::to_string(found->records) +
                           " of its " + std::to_string(tree_.size()) + " records");
  }
}

void log_check::check_view(const witness_view& view, bool finished, run_verification& out) const {
  const auto& own = heads_.own;
  for (const auto& fork : view.heads.forks) {
    if (fork.key == own.key) log_differs(out, view.name + " proves that its author has forked it");
  }
  const keyed_note* seen = nullptr;
  for (const auto& one : view.heads.witnessed) {
    if (one.key != own.key) continue;
    if (one.note.origin == own.note.origin) {
      seen = &one;
    } else {
      out.notes.push_back(view.name + " has also seen the log " + one.note.origin);
    }
  }
  if (seen == nullptr) return log_untrusted(out, view.name + " has not seen this log");
  if (!extends(seen->note.head)) {
    return log_differs(out, "it is not the history that " + view.name + " has seen");
  }
  if (finished && seen->note.head.size < tree_.size()) {
    log_untrusted(out, view.name + " has seen only the first " +
                           std::to_string(seen->note.head.size) + " of its " +
                           std::to_string(tree_.size()) + " records");
  }
}

void log_check::conclude(const manifest* files, const std::vector<std::string>& witnesses,
                         run_verification& out) const {
  const auto problems = out.problems.size();
  check_heads(files != nullptr, out);
  for (const auto& fork : heads_.forks) {
    out.notes.push_back("fork: " + peer_text(fork.key) + " has signed two different histories of " +
                        std::to_string(fork.first.head.size) + " records; the proof is in " +
                        tree_heads_file);
  }
  if (out.problems.size() > problems) return;
  for (const auto& view : views_) check_view(view, files != nullptr, out);
  if (files == nullptr) return;
  check_result(*files, !witnesses.empty() || !views_.empty(), out);
  for (const auto& peer : witnesses) check_witness(peer, out);
}

}  // namespace starling::actors
