#pragma once

#include <filesystem>
#include <functional>
#include <memory>

#include "actors/federation/links/link_identity_driver.hpp"
#include "actors/system/descriptor_driver.hpp"
#include "deploy/server/api/web_client_driver.hpp"
#include "deploy/server/api/web_json.hpp"
#include "deploy/server/federation/plan/federation_names.hpp"

namespace starling::deploy::federation {

namespace fs = std::filesystem;

inline constexpr const char* api_prefix = "/api/v1/federation/";

/// Takes the run or nothing, its round or 0, and a line. Any thread may call it.
using log_function = std::function<void(const std::string&, std::uint64_t, const std::string&)>;

template <class Level>
const char* log_prefix(Level severity) {
  return severity == Level::error ? "starling: " : severity == Level::warning ? "warning: " : "";
}

// These throw std::runtime_error.
std::string read_file(const fs::path& path);
/// An empty object if the file is missing.
json read_json(const fs::path& path);
/// With its parents. What root creates belongs to the owner of the folder above, whose service must
/// read it.
void make_folder(const fs::path& path);
/// Creates its folder. The file is on the disk, and only its owner can read it.
void write_file(const fs::path& path, std::string_view content);
/// Gives what root has made to the owner of its folder, whose server must be able to change it.
void inherit_owner(const fs::path& path);
/// Held until the result is destroyed.
actors::descriptor lock_file(const fs::path& path, bool wait);
/// Creates the key if it is missing and `create` is set.
std::shared_ptr<const messages::identity> key_in(const fs::path& path, bool create = false);
std::string id_of(const messages::identity& key);

/// The folder of a hub, an authority, a site or a researcher.
struct member {
  int version = 1;
  std::string name;
  std::string role;
  std::string url;
  std::string authority;
  std::string hub;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(member, version, name, role, url, authority, hub)

  fs::path folder;
  std::shared_ptr<const messages::identity> key;

  static member open(const fs::path& folder, const names& roles);

  /// Empty: the system's authorities are trusted.
  [[nodiscard]] std::string ca_file() const;
  [[nodiscard]] roster stored_roster() const;
  /// Merges it with the stored one, and returns the result. The authority also signs that.
  roster accept_roster(const json& document) const;
  [[nodiscard]] link_identity for_links() const {
    return {name, key, url, ca_file(), authority, hub};
  }
  /// The signed statements of spent privacy that the folder has.
  [[nodiscard]] std::vector<json> spending() const;
  /// A bearer token for the hub's REST API.
  [[nodiscard]] std::string token(std::chrono::seconds valid_for) const;
};

/// The hub's REST API, for one thread. Throws as `web_client` does.
class hub_client {
 public:
  explicit hub_client(member self)
      : self_(std::move(self)), client_(self_.url, "", self_.ca_file()) {}

  json ask(const char* method, const std::string& path, const json& body = nullptr);
  /// Takes an answer with the hub's roster. Returns it merged with the member's own, which the hub
  /// gets if it lacks something of it.
  roster merge_rosters(const json& answer);
  /// Sends the pieces that the hub lacks.
  void upload(const fs::path& folder, const file_list& files);
  void upload(std::string_view content);
  /// These check each piece against its hash.
  std::string content(const std::string& path, const names& hashes);
  void download(const file_list& files, const fs::path& folder);

 private:
  std::string send(const char* method, const std::string& path, std::string body = {});

  member self_;
  web_client client_;
};

names hashes_of(const fs::path& file);
names hashes_of_content(std::string_view content);
/// Without hidden files and Python's caches.
file_list files_in(const fs::path& folder);

}  // namespace starling::deploy::federation
