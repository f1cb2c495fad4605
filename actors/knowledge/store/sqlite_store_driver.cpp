#include "actors/knowledge/store/sqlite_store_driver.hpp"

#include <algorithm>
#include <cerrno>
#include <map>
#include <string>
#include <system_error>

#include <fcntl.h>
#include <sqlite3.h>
#include <unistd.h>

#include "messages/text/printable.hpp"

namespace starling::knowledge {

namespace {

constexpr int knowledge_application_id = 0x53544b4e;  // "STKN"
constexpr int knowledge_store_version = 1;

class sqlite_record_store : public record_store {
 public:
  explicit sqlite_record_store(const std::filesystem::path& file)
      : file_(file), name_(messages::printable(file.string())) {}

  status open() {
    sqlite3* opened = nullptr;
    const int code = sqlite3_open_v2(file_.c_str(), &opened,
                                     SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, nullptr);
    connection_.reset(opened);
    if (code != SQLITE_OK) return last_error();
    // In this mode the lock of the first transaction is held until the connection closes.
    if (auto wrong = script("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE; COMMIT")) {
      return wrong;
    }
    int application = 0;
    int version = 0;
    int tables = 0;
    auto wrong =
        run("SELECT application_id, user_version, (SELECT count(*) FROM sqlite_master) "
            "FROM pragma_application_id, pragma_user_version",
            {}, {}, {}, [&](sqlite3_stmt* row) {
              application = sqlite3_column_int(row, 0);
              version = sqlite3_column_int(row, 1);
              tables = sqlite3_column_int(row, 2);
            });
    if (wrong) return wrong;
    if (tables > 0 && application != knowledge_application_id) return not_a_store();
    if (tables > 0 && version != knowledge_store_version) {
      return error{fault::storage, name_ + " has format " + std::to_string(version) +
                                       "; this release reads format 1"};
    }
    if (auto failed = script("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL")) {
      return failed;
    }
    if (tables > 0) return {};
    return script(
        "BEGIN; CREATE TABLE records (kind INTEGER NOT NULL, key BLOB NOT NULL, "
        "value BLOB NOT NULL, UNIQUE (kind, key)); PRAGMA application_id = " +
        std::to_string(knowledge_application_id) +
        "; PRAGMA user_version = " + std::to_string(knowledge_store_version) + "; COMMIT");
  }

  status put(record_kind kind, bytes key, bytes value) override {
    return run("INSERT OR REPLACE INTO records VALUES (?1, ?2, ?3)", kind, key, value, ignore_row);
  }

  status erase(record_kind kind, bytes key) override {
    return run("DELETE FROM records WHERE kind = ?1 AND key = ?2", kind, key, {}, ignore_row);
  }

  status erase_all(record_kind kind) override {
    return run("DELETE FROM records WHERE kind = ?1", kind, {}, {}, ignore_row);
  }

  messages::result<std::vector<std::byte>, error> read(record_kind kind, bytes key,
                                                       std::size_t offset,
                                                       std::size_t size) override {
    std::optional<sqlite3_int64> row_id;
    status wrong = run("SELECT rowid FROM records WHERE kind = ?1 AND key = ?2", kind, key, {},
                       [&](sqlite3_stmt* row) { row_id = sqlite3_column_int64(row, 0); });
    if (wrong) return messages::failure{*wrong};
    if (!row_id) return std::vector<std::byte>();
    sqlite3_blob* opened = nullptr;
    if (sqlite3_blob_open(connection_.get(), "main", "records", "value", *row_id, 0, &opened) !=
        SQLITE_OK) {
      return messages::failure{last_error()};
    }
    const std::unique_ptr<sqlite3_blob, int (*)(sqlite3_blob*)> blob(opened, sqlite3_blob_close);
    const auto whole = static_cast<std::size_t>(sqlite3_blob_bytes(opened));
    offset = std::min(offset, whole);
    std::vector<std::byte> part(std::min(size, whole - offset));
    if (!part.empty() && sqlite3_blob_read(opened, part.data(), static_cast<int>(part.size()),
                                           static_cast<int>(offset)) != SQLITE_OK) {
      return messages::failure{last_error()};
    }
    return part;
  }

  messages::result<std::vector<std::vector<std::byte>>, error> keys(record_kind kind) override {
    std::vector<std::vector<std::byte>> all;
    const status wrong = run("SELECT key FROM records WHERE kind = ?1 ORDER BY rowid", kind, {}, {},
                             [&](sqlite3_stmt* row) {
                               const auto* key =
                                   static_cast<const std::byte*>(sqlite3_column_blob(row, 0));
                               all.emplace_back(key, key + sqlite3_column_bytes(row, 0));
                             });
    if (wrong) return messages::failure{*wrong};
    return all;
  }

 private:
  static void ignore_row(sqlite3_stmt* /*row*/) {}

  [[nodiscard]] error not_a_store() const {
    return {fault::storage, name_ + " is not an agent's store; choose another folder"};
  }

  [[nodiscard]] error last_error() const {
    const int code = sqlite3_errcode(connection_.get());
    if (code == SQLITE_NOTADB) return not_a_store();
    if (code == SQLITE_BUSY) {
      return {fault::storage, name_ + " is in use; each running agent needs its own folder"};
    }
    return {fault::storage, "cannot use " + name_ + ": " + sqlite3_errmsg(connection_.get())};
  }

  status script(const std::string& sql) {
    const int code = sqlite3_exec(connection_.get(), sql.c_str(), nullptr, nullptr, nullptr);
    return code == SQLITE_OK ? status() : last_error();
  }

  /// Runs a literal statement with as many of the three arguments as it has parameters.
  template <class OnRow>
  status run(const char* sql, record_kind kind, bytes key, bytes value, const OnRow& on_row) {
    auto place = prepared_.find(sql);
    if (place == prepared_.end()) {
      sqlite3_stmt* made = nullptr;
      if (sqlite3_prepare_v2(connection_.get(), sql, -1, &made, nullptr) != SQLITE_OK) {
        return last_error();
      }
      place = prepared_.try_emplace(sql, made, sqlite3_finalize).first;
    }
    sqlite3_stmt* statement = place->second.get();
    const int parameters = sqlite3_bind_parameter_count(statement);
    const auto bind = [&](int index, bytes blob) {
      // SQLite would bind a null pointer as NULL.
      const void* data = blob.empty() ? static_cast<const void*>("") : blob.data();
      sqlite3_bind_blob64(statement, index, data, blob.size(), SQLITE_STATIC);
    };
    if (parameters >= 1) sqlite3_bind_int(statement, 1, static_cast<int>(kind));
    if (parameters >= 2) bind(2, key);
    if (parameters >= 3) bind(3, value);
    int code = sqlite3_step(statement);
    for (; code == SQLITE_ROW; code = sqlite3_step(statement)) on_row(statement);
    status wrong = code == SQLITE_DONE ? status() : last_error();
    sqlite3_reset(statement);
    return wrong;
  }

  std::filesystem::path file_;
  std::string name_;
  std::unique_ptr<sqlite3, int (*)(sqlite3*)> connection_{nullptr, sqlite3_close};
  std::map<const char*, std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)>> prepared_;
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
