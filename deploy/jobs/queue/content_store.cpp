#include "deploy/jobs/queue/content_store.hpp"

namespace starling::deploy {

namespace {

database::cell stored_under(const std::string& name, database::rows found) {
  if (found.empty())
    throw http_error(404, "not_found", "nothing has been put under " + name.substr(0, 130));
  return std::move(found[0][0]);
}

}  // namespace

void content_store::put(const std::string& hash, std::string_view bytes, bool cached,
                        std::int64_t all_bytes_max) {
  if (!sql("UPDATE contents SET used = ?, cached = cached OR ? WHERE hash = ? RETURNING 1",
           {now, std::int64_t{cached}, hash})
           .empty())
    return;
  while (sql("SELECT content_bytes FROM totals")[0][0].number + std::ssize(bytes) > all_bytes_max) {
    if (sql("DELETE FROM contents WHERE hash = (SELECT hash FROM contents WHERE hash NOT IN "
            "(SELECT hash FROM uses) ORDER BY used LIMIT 1) RETURNING 1")
            .empty()) {
      throw http_error(507, "store_full",
                       "there is no room for it beside what jobs use; see --store-mb");
    }
  }
  sql("INSERT INTO contents VALUES (?, ?, ?, ?)", {hash, bytes.size(), now, std::int64_t{cached}});
  sql("INSERT INTO bytes VALUES (?, ?)", {hash, database::blob{bytes}});
}

std::int64_t content_store::use(const std::string& hash, std::int64_t job) {
  sql("INSERT OR IGNORE INTO uses VALUES (?, ?)", {job, hash});
  return stored_under(hash, sql("SELECT size FROM contents WHERE hash = ?", {hash})).number;
}

std::string content_store::read(const std::string& hash, std::int64_t first, std::int64_t size) {
  sql("UPDATE contents SET used = ? WHERE hash = ? AND cached", {now, hash});
  return stored_under(hash, sql("SELECT substr(bytes, ? + 1, ?) FROM bytes WHERE hash = ?",
                                {first, size, hash}))
      .text;
}

std::string content_store::point(const web_json& document) {
  const auto said = verified_json("pointer", document);
  const auto own = said.value("name", ""), text = as_text(document);
  const auto plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_';
  };
  if (own.empty() || !std::ranges::all_of(own, plain) || text.size() > 1000)
    throw http_error(400, "invalid", "a pointer has a short name of letters, digits, ., - and _");
  read(said.at("hash"), 0, 0);
  auto name = said.value("signer", "") + '/' + own;
  if (sql("INSERT INTO pointers VALUES (?1, ?2, ?3) ON CONFLICT DO UPDATE SET sequence = ?2, "
          "document = ?3 WHERE sequence < ?2 RETURNING 1",
          {name, said.at("sequence").get<std::int64_t>(), text})
          .empty()) {
    throw http_error(409, "outdated", "the pointer has that sequence already, or a higher one");
  }
  if (sql("SELECT count(*) FROM pointers")[0][0].number > 100'000)
    throw http_error(507, "store_full", "there are 100,000 pointers");
  return name;
}

std::string content_store::pointer(const std::string& name) {
  return stored_under(name, sql("SELECT document FROM pointers WHERE name = ?", {name})).text;
}

}  // namespace starling::deploy
