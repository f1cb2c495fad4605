#include "deploy/server/federation/client/member_driver.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <fstream>

#include "actors/system/durable_write_driver.hpp"
#include "actors/system/file_lock_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "messages/text/listed.hpp"

namespace starling::deploy::federation {

std::string read_file(const fs::path& path) {
  auto content = optimizers::read_whole(path);
  if (!content) throw std::runtime_error(content.error());
  return *std::move(content);
}

json read_json(const fs::path& path) try {
  return fs::exists(path) ? parse_object(read_file(path)) : json::object();
} catch (const job_error& error) {
  throw std::runtime_error(path.string() + ": " + error.what());
}

void inherit_owner(const fs::path& path) {
  struct stat above {};
  if (::geteuid() == 0 && ::stat(path.parent_path().c_str(), &above) == 0 && above.st_uid != 0)
    std::ignore = ::lchown(path.c_str(), above.st_uid, above.st_gid);
}

void make_folder(const fs::path& path) {
  if (path.has_parent_path() && !exists(path.parent_path())) make_folder(path.parent_path());
  if (!fs::create_directories(path)) return;
  inherit_owner(path);
  actors::flush_directory(path.parent_path());
}

void write_file(const fs::path& path, std::string_view content) {
  make_folder(path.parent_path());
  const auto problem = actors::pending_file(path).replace_with(
      content, fs::perms::owner_read | fs::perms::owner_write);
  if (!problem.empty()) throw std::runtime_error(problem);
  inherit_owner(path);
}

actors::descriptor lock_file(const fs::path& path, bool wait) {
  auto lock = actors::file_lock::take(path, {.waits = wait, .creates_with = 0600});
  if (!lock && lock.error().what == actors::lock_error::kind::held)
    throw std::runtime_error("another process serves " + path.parent_path().string());
  if (!lock) throw std::runtime_error(lock.error().text);
  inherit_owner(path);
  return std::move(*lock).release();
}

std::shared_ptr<const messages::identity> key_in(const fs::path& path, bool create) {
  if (create && fs::create_directories(path.parent_path()))
    fs::permissions(path.parent_path(), fs::perms::owner_all);
  const auto problem =
      create && !fs::exists(path) ? write_key_files(path, fresh_seeds(), false) : "";
  const auto seeds = read_key_file(path);
  if (!seeds) throw std::runtime_error(problem.empty() ? seeds.error() : problem);
  return std::make_shared<const messages::identity>(seeds->signing, seeds->agreement);
}

std::string id_of(const messages::identity& key) {
  return messages::to_hex(key.id().bytes());
}

member member::open(const fs::path& folder, const names& roles) {
  const auto stored = read_json(folder / "member.json");
  require(!stored.empty(),
          folder.string() + " is not a folder from `starling federation init` or `join`");
  require(stored.value("version", 0) == 1, folder.string() + " was written by a later release");
  auto self = stored.get<member>();
  require(std::ranges::count(roles, self.role) > 0, folder.string() + " has the role " + self.role +
                                                        " (accepted: " + messages::listed(roles) +
                                                        ')');
  self.folder = fs::canonical(folder);
  self.key = key_in(self.folder / (self.role == "hub"         ? "gateway.key"
                                   : self.role == "authority" ? "authority.key"
                                                              : "member.key"));
  return self;
}

std::string member::ca_file() const {
  return fs::exists(folder / "ca.pem") ? (folder / "ca.pem").string() : "";
}

roster member::stored_roster() const {
  roster merged;
  if (const auto newest = read_json(folder / "roster.json"); !newest.empty())
    merged = roster::read(newest, authority);
  for (const auto& document : read_json(folder / "rosters.json").value("rosters", json::array()))
    merged.absorb(roster::read(document, authority));
  return merged;
}

roster member::accept_roster(const json& document) const {
  const auto offered = roster::read(document, authority);
  const auto lock = lock_file(folder / "roster.lock", true);
  auto known = stored_roster();
  const auto signer =
      fs::exists(folder / "authority.key") ? key_in(folder / "authority.key") : nullptr;
  if (!known.absorb(offered, signer.get())) return known;
  if (!known.unmerged.empty())
    write_file(folder / "rosters.json", as_text({{"rosters", known.documents()}}));
  write_file(folder / "roster.json", as_text(known.document));
  return known;
}

std::vector<json> member::spending() const {
  return read_json(folder / "spending.json").value("claims", std::vector<json>());
}

roster hub_client::merge_rosters(const json& answer) {
  if (!answer.contains("roster")) return self_.stored_roster();
  roster theirs;
  auto documents = answer.value("unmerged", std::vector<json>());
  documents.push_back(answer.at("roster"));
  roster merged;
  for (const auto& document : documents) {
    theirs.absorb(roster::read(document, self_.authority));
    merged = self_.accept_roster(document);
  }
  if (theirs.covers(merged) && theirs.version >= merged.version) return merged;
  require(answer.contains("unmerged"), "the hub's roster " + std::to_string(theirs.version) +
                                           " lacks what roster " + std::to_string(merged.version) +
                                           " has; was the hub restored?");
  for (const auto& document : merged.documents())
    merged = self_.accept_roster(ask("PUT", "roster", document).at("roster"));
  return merged;
}

std::string member::token(std::chrono::seconds valid_for) const {
  const auto expires = milliseconds_since_1970() + 1000 * valid_for.count();
  return to_base64(as_text(signed_json("hub token 1", {{"hub", hub}, {"expires", expires}}, *key)));
}

std::string hub_client::send(const char* method, const std::string& path, std::string body) {
  return client_.ask({method,
                      api_prefix + path,
                      {{"authorization", "Bearer " + self_.token(std::chrono::minutes(10))}},
                      std::move(body)});
}

json hub_client::ask(const char* method, const std::string& path, const json& body) {
  return parse_object(send(method, path, body.is_null() ? "" : as_text(body)));
}

namespace {

void for_each_piece(const fs::path& file, const std::function<void(const std::string&)>& use) {
  std::ifstream in(file, std::ios::binary);
  std::string piece;
  for (auto left = fs::file_size(file); left > 0; left -= piece.size()) {
    piece.resize(std::min<std::uintmax_t>(left, piece_bytes));
    if (!in.read(piece.data(), std::ssize(piece)))
      throw std::runtime_error(file.string() + " cannot be read");
    use(piece);
  }
}

}  // namespace

void hub_client::upload(const fs::path& folder, const file_list& files) {
  for (const auto& file : files) {
    for_each_piece(folder / file.first, [this](const std::string& piece) { upload(piece); });
  }
}

void hub_client::upload(std::string_view content) {
  for (std::size_t at = 0; at < content.size(); at += piece_bytes) {
    const auto piece = content.substr(at, piece_bytes);
    const auto hash = sha256(piece);
    if (ask("GET", "stored/" + hash).at("stored") != true)
      send("PUT", "content/" + hash, std::string(piece));
  }
}

names hashes_of_content(std::string_view content) {
  names hashes;
  for (std::size_t at = 0; at < content.size(); at += piece_bytes)
    hashes.push_back(sha256(content.substr(at, piece_bytes)));
  return hashes;
}

std::string hub_client::content(const std::string& path, const names& hashes) {
  std::string whole;
  for (const auto& hash : hashes) {
    const auto piece = send("GET", "content/" + hash);
    require(sha256(piece) == hash && piece.size() <= piece_bytes,
            "the hub's " + path + " is not the file that was signed");
    whole += piece;
  }
  return whole;
}

void hub_client::download(const file_list& files, const fs::path& folder) {
  for (const auto& [path, hashes] : files) {
    if (!fs::exists(folder / path) || hashes_of(folder / path) != hashes)
      write_file(folder / path, content(path, hashes));
  }
}

names hashes_of(const fs::path& file) {
  names hashes;
  for_each_piece(file, [&](const std::string& piece) { hashes.push_back(sha256(piece)); });
  return hashes;
}

file_list files_in(const fs::path& folder) {
  file_list files;
  for (fs::recursive_directory_iterator at(folder), end; at != end; ++at) {
    const auto name = at->path().filename().string();
    if (name.starts_with('.') || name == "__pycache__") {
      at.disable_recursion_pending();
    } else if (at->is_regular_file()) {
      files[at->path().lexically_relative(folder)] = hashes_of(at->path());
    }
  }
  return files;
}

}  // namespace starling::deploy::federation
