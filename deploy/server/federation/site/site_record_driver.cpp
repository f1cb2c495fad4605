#include "deploy/server/federation/site/site_record_driver.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <fstream>

#include "actors/audit/log/log_file_driver.hpp"
#include "actors/audit/log_check.hpp"
#include "actors/system/durable_write_driver.hpp"
#include "actors/system/file_lock_driver.hpp"
#include "deploy/server/federation/client/confirmation_driver.hpp"
#include "deploy/server/federation/client/fetched_run_driver.hpp"
#include "deploy/server/federation/site/loose_decisions_driver.hpp"
#include "messages/assertion.hpp"
#include "messages/security/stream/fresh_key_driver.hpp"
#include "messages/text/base64.hpp"
#include "optimizers/core/data/whole_file.hpp"

namespace starling::deploy::federation {

namespace {

void require_record(bool holds, const fs::path& record, const std::string& otherwise) {
  if (!holds) {
    throw std::runtime_error(
        record.string() + ": " + otherwise +
        "\nhint: restore that folder from a backup, or move it away to begin a new record");
  }
}

struct record_lock {
  actors::descriptor folder;  ///< What release 0.4.0 locks. NFS locks it on one machine only.
  actors::descriptor file{};
};

/// A reader does without a lock that it cannot get, as in a copy of the folder.
record_lock lock_record(const fs::path& record, int how) {
  record_lock held{actors::descriptor(::open(record.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC))};
  while (::flock(held.folder.number(), how) != 0 && errno == EINTR) continue;
  const auto file = record.parent_path() / "record.lock";
  if (how == LOCK_EX) {
    held.file = lock_file(file, true);
  } else if (auto lock = actors::file_lock::take(file, {.shared = true, .waits = true})) {
    held.file = std::move(*lock).release();
  }
  return held;
}

messages::result<actors::tree_heads, std::string> heads_in(const fs::path& record) {
  const auto text = actors::log_file(record).read_heads();
  if (!text) return messages::failure{text.error()};
  return actors::parse_tree_heads(*text);
}

std::uint64_t size_of_log(const fs::path& record) {
  return fs::exists(record / actors::audit_log_file)
             ? fs::file_size(record / actors::audit_log_file)
             : 0;
}

actors::witness_view heads_of_result(const std::string& folder,
                                     const messages::verification_key& key) {
  actors::witness_view view{folder, {}};
  for (const auto& entry : read_fetched(folder).results.by_site) {
    const auto note = messages::parse_note(entry.second.record_head);
    if (note && is_signed_by(*note, key)) view.heads.witnessed.push_back({key, *note});
  }
  return view;
}

}  // namespace

json site_record::state::add(const std::string& line) {
  news.leaves.push_back(messages::leaf_hash(messages::text_bytes(line)));
  tree.append(news.leaves.back());
  bytes += line.size() + 1;
  auto entry = parse_object(line);
  require(entry.value("version", 0) <= site_record_version, "a later release has written it");
  history.add(entry, time_of(entry));
  if (is_decision(entry)) news.decided = tree.size();
  return entry;
}

void site_record::read_new_entries(const reader& on_entry) {
  const auto record = self_.folder / "record";
  if (known_.bytes == 0 && size_of_log(record) == 0 &&
      !fs::exists(record / actors::tree_heads_file))
    return;
  const auto heads = heads_in(record);
  require_record(heads && heads->own.key == self_.key->signing().public_key(), record,
                 "it has no head that this site has signed");
  const auto& head = heads->own.note.head;
  if (known_.tree.head() == head && size_of_log(record) >= known_.bytes) return;
  auto next = known_;
  std::ifstream in(record / actors::audit_log_file, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(next.bytes));
  for (std::string line; next.tree.size() < head.size && std::getline(in, line);) {
    const auto why = rejection_by([&] {
      auto entry = next.add(line);
      if (on_entry) on_entry(entry);
      if (has_core_) next.news.entries.push_back(std::move(entry));
    });
    require_record(why.empty(), record, "line " + std::to_string(next.tree.size()) + ": " + why);
  }
  require_record(next.tree.head() == head && size_of_log(record) >= next.bytes, record,
                 "an entry has been changed or removed");
  known_ = std::move(next);
}

void site_record::follow(const reader& on_entry) {
  const std::scoped_lock lock(mutex_);
  if (known_.bytes > 0 && size_of_log(self_.folder / "record") == known_.bytes) return;
  const auto held = lock_record(self_.folder / "record", LOCK_SH);
  read_new_entries(on_entry);
}

site_history site_record::history() {
  const std::scoped_lock lock(mutex_);
  has_core_ = user_ == user::server;
  known_.news.entries.clear();
  return known_.history;
}

site_decisions site_record::decisions() {
  const std::scoped_lock lock(mutex_);
  auto found = known_.history.decisions();
  if (found.version < site_record_version) found.add(migration_entry(self_), 0);
  return found;
}

std::optional<site_events::record_grown> site_record::news() {
  const std::scoped_lock lock(mutex_);
  if (known_.news.leaves.empty()) return std::nullopt;
  return std::exchange(known_.news, {{}, known_.news.decided, {}});
}

json site_record::gap_entry(const json& signed_head) {
  const std::scoped_lock lock(mutex_);
  STARLING_ASSERT(user_ == user::command, "a server's core has taken the leaves");
  messages::merkle_tree tree;
  for (const auto& leaf : known_.news.leaves) tree.append(leaf);
  return known_.history.gap_entry(signed_head, tree, *self_.key);
}

std::string site_record::sign(const messages::merkle_frontier& tree) const {
  const auto& key = self_.key->signing();
  const auto note =
      messages::sign_head(actors::origin_prefix(key.public_key()) + "record", tree.head(), key);
  write_file(self_.folder / "record" / actors::tree_heads_file,
             actors::to_json(actors::tree_heads{{key.public_key(), note}}));
  return to_text(note);
}

std::vector<json> site_record::prepare_to_append() {
  const auto record = self_.folder / "record";
  const auto file = record / actors::audit_log_file;
  const bool is_new = known_.tree.size() == 0;
  std::vector<json> entries;
  if (is_new)
    entries.push_back({{"type", "opened"},
                       {"version", site_record_version},
                       {"site", self_.name},
                       {"federation", self_.authority}});
  if (known_.history.decisions().version < site_record_version) {
    // Such a server would take the loss of its files for the end of every denial.
    if (user_ == user::command && has_server(self_.folder))
      throw std::runtime_error(
          "an earlier release serves this site; restart it with this one first");
    auto entry = migration_entry(self_);
    if (!is_new || !entry.at("approved").empty() || !entry.at("denied").empty() ||
        !entry.at("stewards").empty())
      entries.push_back(std::move(entry));
  }
  if (is_new) {
    sign(known_.tree);
    if (!fs::exists(file)) write_file(file, "");
  }
  // Lines after the signed head are from a crash or a forger, and must never be signed.
  if (size_of_log(record) > known_.bytes) {
    const auto name = "unsigned-" + std::to_string(wall_now()) + ".jsonl";
    write_file(record / name, optimizers::read_part(file, known_.bytes, UINTMAX_MAX).value());
    fs::resize_file(file, known_.bytes);
    entries.push_back({{"type", "unsigned"}, {"file", name}});
  }
  return entries;
}

std::string site_record::append(const std::vector<json>& entries) {
  return append_decided([&](const site_history&) { return entries; });
}

std::string site_record::append_decided(
    const std::function<std::vector<json>(const site_history&)>& decide) {
  const std::scoped_lock lock(mutex_);
  const auto record = self_.folder / "record";
  const auto file = record / actors::audit_log_file;
  make_folder(record);
  const auto held = lock_record(record, LOCK_EX);
  read_new_entries({});
  const bool migrates = known_.history.decisions().version < site_record_version;
  const auto entries = decide(known_.history);
  auto all = prepare_to_append();
  all.insert(all.end(), entries.begin(), entries.end());
  auto tree = known_.tree;
  names lines;
  std::string text;
  for (auto& entry : all) {
    const std::string type = entry.at("type");
    entry.erase("type");
    const auto& line = lines.emplace_back(actors::log_line(
        {type, as_text(entry)}, tree.size(),
        std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now()),
        messages::fresh_stream_key().bytes().first(16)));
    tree.append(messages::leaf_hash(messages::text_bytes(line)));
    text.append(line) += '\n';
  }
  const actors::descriptor out(::open(file.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC));
  if (!actors::write_fully(out.number(), text) || !actors::flush_file(out.number())) {
    fs::resize_file(file, known_.bytes);
    throw std::runtime_error(file.string() + " cannot be written");
  }
  auto head = sign(tree);
  for (const auto& line : lines) known_.add(line);
  if (migrates) remove_loose_decisions(self_);
  return head;
}

site_decisions decisions_of(const member& self) {
  site_record record(self);
  record.follow();
  return record.decisions();
}

std::vector<json> latest_entries(const member& self) {
  const auto size = size_of_log(self.folder / "record");
  std::ifstream in(self.folder / "record" / actors::audit_log_file, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(size - std::min<std::uint64_t>(size, 1 << 20)));
  std::vector<json> entries;
  for (std::string line; std::getline(in, line);)
    rejection_by([&] { entries.push_back(parse_object(line)); });
  std::ranges::reverse(entries);
  return entries;
}

json verify_record(const fs::path& folder, const std::string& signer, const names& results) {
  const auto owner = read_json(folder / "member.json");
  const bool is_site = owner.value("role", "") == "site";
  const auto record = is_site ? folder / "record" : folder;
  const auto held = lock_record(record, LOCK_SH);
  const auto heads = heads_in(record);
  if (!is_site && !(heads && heads->own.note.origin.ends_with("/record"))) return nullptr;
  if (!heads) throw std::runtime_error("the record's signed head: " + heads.error());
  const auto author = messages::to_hex(messages::peer_id_of(heads->own.key).bytes());
  require(signer.empty() || signer == author, "the record is signed by " + author);
  if (is_site) {
    auto site = owner.get<member>();
    site.folder = folder;
    require(site.stored_roster().has_had(site.name, author),
            "the record is not signed by " + site.name + " of the roster");
  }
  std::vector<actors::witness_view> views;
  for (const auto& result : results) views.push_back(heads_of_result(result, heads->own.key));
  actors::log_check check(*heads, views);
  std::uint64_t lines = 0;
  const auto problem = actors::log_file(record).read_log([&](std::string_view piece) {
    check.read(piece);
    lines += static_cast<std::uint64_t>(std::ranges::count(piece, '\n'));
  });
  require(problem.empty(), "the record: " + problem);
  run_verification found;
  check.conclude(nullptr, {}, found);
  if (!found.problems.empty()) throw std::runtime_error("the record: " + found.problems[0].detail);
  require(lines == found.records,
          "the record continues after its signed entries; after a crash, the site's next start "
          "moves those lines aside");
  return {{"status", "intact"},
          {"signer", author},
          {"signer_trusted", !signer.empty()},
          {"records", found.records}};
}

}  // namespace starling::deploy::federation
