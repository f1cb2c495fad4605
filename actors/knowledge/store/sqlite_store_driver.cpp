#include "actors/knowledge/store/sqlite_store_driver.hpp"

#include <cerrno>
#include <stdexcept>
#include <string>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

#include "actors/system/sqlite_driver.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::knowledge {

namespace {

constexpr int knowledge_application_id = 0x53544b4e;  // "STKN"
constexpr int knowledge_store_version = 1;

struct sql_error : std::runtime_error {
  sql_error(actors::sql_fault kind, const char* detail) : runtime_error(detail), cause(kind) {}
  actors::sql_fault cause;
};

class sqlite_record_store : public record_store {
 public:
  explicit sqlite_record_store(const std::filesystem::path& file)
      : file_(file), name_(messages::printable(file.string())) {}

  status open() try {
    const auto on_error = [](actors::sql_fault cause, const char* detail) {
      throw sql_error(cause, detail);
    };
    sql_.emplace(file_, on_error, std::chrono::milliseconds(0));
    // In this mode the lock of the first transaction is held until the connection closes.
    sql_->script("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE; COMMIT");
    const auto application = sql_->number("PRAGMA application_id");
    const auto version = sql_->number("PRAGMA user_version");
    const auto tables = sql_->number("SELECT count(*) FROM sqlite_master");
    if (tables > 0 && application != knowledge_application_id) return not_a_store();
    if (tables > 0 && version != knowledge_store_version) {
      return error{fault::storage, name_ + " has format " + std::to_string(version) +
                                       "; this release reads format 1"};
    }
    sql_->script("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL");
    if (tables > 0) return {};
    sql_->script(
        "BEGIN; CREATE TABLE records (kind INTEGER NOT NULL, key BLOB NOT NULL, "
        "value BLOB NOT NULL, UNIQUE (kind, key)); PRAGMA application_id = " +
        std::to_string(knowledge_application_id) +
        "; PRAGMA user_version = " + std::to_string(knowledge_store_version) + "; COMMIT");
    return {};
  } catch (const sql_error& failed) {
    return to_error(failed);
  }

  status put(record_kind kind, bytes key, bytes value) override {
    return change("INSERT OR REPLACE INTO records VALUES (?1, ?2, ?3)", kind, key, value);
  }

  status erase(record_kind kind, bytes key) override {
    return change("DELETE FROM records WHERE kind = ?1 AND key = ?2", kind, key);
  }

  status erase_all(record_kind kind) override {
    return change("DELETE FROM records WHERE kind = ?1", kind);
  }

  status compact() override try {
    sql_->script("VACUUM; PRAGMA wal_checkpoint(TRUNCATE)");
    return {};
  } catch (const sql_error& failed) {
    return to_error(failed);
  }

  messages::result<std::vector<std::byte>, error> read(record_kind kind, bytes key,
                                                       std::size_t offset,
                                                       std::size_t size) override try {
    const auto row_id =
        sql_->row<std::int64_t>("SELECT rowid FROM records WHERE kind = ?1 AND key = ?2",
                                static_cast<int>(kind), to_blob(key));
    return from_blob(row_id ? sql_->read_blob("records", "value", *row_id, offset, size) : "");
  } catch (const sql_error& failed) {
    return messages::failure{to_error(failed)};
  }

  messages::result<std::vector<std::vector<std::byte>>, error> keys(record_kind kind) override try {
    std::vector<std::vector<std::byte>> all;
    for (const auto& key : sql_->rows<std::string>(
             "SELECT key FROM records WHERE kind = ?1 ORDER BY rowid", static_cast<int>(kind))) {
      all.push_back(from_blob(key));
    }
    return all;
  } catch (const sql_error& failed) {
    return messages::failure{to_error(failed)};
  }

 private:
  static actors::sql_blob to_blob(bytes content) {
    return {{reinterpret_cast<const char*>(content.data()), content.size()}};
  }

  static std::vector<std::byte> from_blob(std::string_view blob) {
    const auto content = messages::bytes_of(blob);
    return {content.begin(), content.end()};
  }

  [[nodiscard]] error not_a_store() const {
    return {fault::storage, name_ + " is not an agent's store; choose another folder"};
  }

  [[nodiscard]] error to_error(const sql_error& failed) const {
    if (failed.cause == actors::sql_fault::not_a_database) return not_a_store();
    if (failed.cause == actors::sql_fault::locked) {
      return {fault::storage, name_ + " is in use; each running agent needs its own folder"};
    }
    return {fault::storage, "cannot use " + name_ + ": " + failed.what()};
  }

  template <class... Blobs>
  status change(const char* sql, record_kind kind, Blobs... blobs) try {
    sql_->execute(sql, static_cast<int>(kind), to_blob(blobs)...);
    return {};
  } catch (const sql_error& failed) {
    return to_error(failed);
  }

  std::filesystem::path file_;
  std::string name_;
  std::optional<actors::sqlite_database> sql_;
};

}  // namespace

messages::result<std::shared_ptr<record_store>, error> open_store(
    const std::filesystem::path& folder) {
  std::error_code code;
  std::filesystem::create_directories(folder, code);
  std::filesystem::path file;
  if (!code) file = std::filesystem::absolute(folder / "knowledge.sqlite", code);
  if (!code) {
    // O_EXCL: closing a descriptor of an existing store would release this process's lock on it.
    const int created = ::open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (created >= 0) ::close(created);
    if (created < 0 && errno != EEXIST) code.assign(errno, std::generic_category());
  }
  if (code) {
    return messages::failure{error{fault::storage, "cannot use the folder \"" +
                                                       messages::printable(folder.string()) +
                                                       "\": " + code.message()}};
  }
  auto store = std::make_shared<sqlite_record_store>(file);
  if (auto wrong = store->open()) return messages::failure{*wrong};
  return std::shared_ptr<record_store>(std::move(store));
}

}  // namespace starling::knowledge
