#include "actors/jobs/store/content_table.hpp"

namespace starling::actors {

namespace {

struct content_row {
  std::string hash;
  std::int64_t size = 0;

  static auto fields(auto& self) { return std::tie(self.hash, self.size); }
};

}  // namespace

job_error nothing_stored_under(const std::string& name) {
  constexpr std::size_t shown_max = 130;
  return {job_fault::not_found, "nothing has been put under " + name.substr(0, shown_max)};
}

void content_table::put(const std::string& hash, std::string_view bytes, content_lifetime lifetime,
                        std::int64_t now) {
  const bool cached = lifetime == content_lifetime::cached;
  if (contains(hash)) {
    sql_.execute("UPDATE contents SET used = ?, cached = 1 WHERE hash = ? AND (cached OR ?)", now,
                 hash, cached);
    return;
  }
  if (!has_room_for(bytes.size())) {
    throw job_error(job_fault::store_full,
                    "there is no room for it beside what jobs use; see --store-mb");
  }
  evict(excess_with(bytes.size()));
  sql_.execute("INSERT INTO contents VALUES (?, ?, ?, ?)", hash, bytes.size(), now, cached);
  sql_.execute("INSERT INTO bytes VALUES (?, ?)", hash, sql_blob{bytes});
}

void content_table::use(const std::string& hash, std::int64_t job) {
  sql_.execute("INSERT OR IGNORE INTO uses VALUES (?, ?)", job, hash);
}

void content_table::release(std::int64_t job) {
  sql_.execute("DELETE FROM uses WHERE job = ?", job);
}

void content_table::touch(const std::string& hash, std::int64_t now) {
  sql_.execute("UPDATE contents SET used = ? WHERE hash = ? AND cached", now, hash);
}

bool content_table::evict(std::int64_t bytes) {
  bool evicted = false;
  while (bytes > 0) {
    const auto oldest = sql_.row<content_row>(R"(
        SELECT hash, size FROM contents
        WHERE cached AND hash NOT IN (SELECT hash FROM uses) ORDER BY used LIMIT 1)");
    if (!oldest) break;
    sql_.execute("DELETE FROM contents WHERE hash = ?", oldest->hash);
    bytes -= oldest->size;
    evicted = true;
  }
  return evicted;
}

bool content_table::contains(const std::string& hash) const {
  return sql_.number("SELECT 1 FROM contents WHERE hash = ?", hash) != 0;
}

std::uint64_t content_table::size(const std::string& hash) const {
  const auto found = sql_.row<std::uint64_t>("SELECT size FROM contents WHERE hash = ?", hash);
  if (!found) throw nothing_stored_under(hash);
  return *found;
}

std::string content_table::read(const std::string& hash, std::uint64_t first,
                                std::uint64_t size) const {
  const auto row_id = sql_.row<std::int64_t>("SELECT rowid FROM bytes WHERE hash = ?", hash);
  if (!row_id) throw nothing_stored_under(hash);
  return sql_.read_blob("bytes", "bytes", *row_id, first, size);
}

std::int64_t content_table::excess_with(std::size_t bytes) const {
  return sql_.number("SELECT content_bytes FROM totals") + static_cast<std::int64_t>(bytes) -
         bytes_max_;
}

bool content_table::has_room_for(std::size_t bytes) const {
  const auto excess = excess_with(bytes);
  return excess <= 0 || excess <= evictable_bytes();
}

std::int64_t content_table::evictable_bytes() const {
  return sql_.number(
      "SELECT sum(size) FROM contents WHERE cached AND hash NOT IN (SELECT hash FROM uses)");
}

}  // namespace starling::actors
