#include "actors/privacy/ledger/known_data_driver.hpp"

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <nlohmann/json.hpp>
#include <set>
#include <span>

#include <sodium/crypto_shorthash.h>
#include <sys/stat.h>
#include <unistd.h>

#include "actors/system/file_lock_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "messages/security/stream/fresh_key_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/types/blake3.hpp"
#include "optimizers/core/data/parquet_parts.hpp"
#include "optimizers/core/data/query_database.hpp"
#include "optimizers/core/data/whole_file.hpp"

namespace starling::actors {

namespace {

constexpr std::size_t fingerprint_bytes_max = 16 << 20;  ///< A table takes about 1 KiB.

/// `sketch` is a MinHash of the lines, with one permutation. It keeps a byte of each minimum, which
/// does not identify a row.
///
/// Paper: Li and König, "b-Bit Minwise Hashing", WWW 2010.
struct data_fingerprint {
  std::string path;
  std::int64_t changed = 0;
  std::uint64_t whole = 0;                 ///< Of all lines, in any order.
  std::vector<int> sketch;                 ///< -1: no line fell into that bucket.
  std::vector<data_fingerprint> tables{};  ///< Of each, where the data have several.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE_WITH_DEFAULT(data_fingerprint, path, changed, whole, sketch,
                                              tables)

  bool operator==(const data_fingerprint&) const = default;

  /// A third of all their lines is in both.
  [[nodiscard]] bool matches(const data_fingerprint& other) const {
    std::size_t filled = 0;
    std::size_t equal = 0;
    for (std::size_t i = 0; i < std::min(sketch.size(), other.sketch.size()); ++i) {
      if (sketch[i] < 0 && other.sketch[i] < 0) continue;
      ++filled;
      if (sketch[i] == other.sketch[i]) ++equal;
    }
    return path == other.path || whole == other.whole || (filled >= 32 && 3 * equal >= filled);
  }

  [[nodiscard]] bool has_table(const data_fingerprint& other) const {
    return std::ranges::any_of(tables, [&other](const data_fingerprint& table) {
      return table.whole != 0 && table.matches(other);
    });
  }
};

/// The database, if the file is a query. Other columns or conditions may select the same rows.
std::optional<std::string> database_of(const std::filesystem::path& data) {
  auto text = optimizers::read_part(data, 0, 4096);
  if (!text || is_directory(data)) return std::nullopt;
  const auto query =
      optimizers::split_query(text->substr(text->starts_with("\xef\xbb\xbf") ? 3 : 0));
  if (!query) return std::nullopt;
  std::error_code no_file;
  const auto file = canonical(data.parent_path() / query->address, no_file);
  return no_file ? query->address : file.string();
}

/// For a folder, a line for each file, with its name, its size and a piece from its middle.
std::string lines_of_data(const std::filesystem::path& data) {
  const auto part = [](const std::filesystem::path& file, std::uintmax_t from,
                       std::uintmax_t size) {
    auto bytes = optimizers::read_part(file, from, size);
    return bytes ? *std::move(bytes) : std::string();
  };
  if (!is_directory(data)) return part(data, 0, 256 << 20);
  const auto parts = optimizers::find_parquet_parts(data).files;  // also those behind links
  std::set<std::filesystem::path> files(parts.begin(), parts.end());
  for (const auto& entry : std::filesystem::recursive_directory_iterator(data)) {
    if (entry.is_regular_file()) files.insert(entry);
  }
  std::string lines;
  for (const auto& file : files) {
    auto piece = part(file, file_size(file) / 2, 64);
    std::erase_if(piece, [](char c) { return c == '\n' || c == '\r'; });
    lines += file.filename().string() + std::to_string(file_size(file)) + piece + '\n';
  }
  return lines;
}

void visit_lines(std::string_view text, const row_visitor& visit) {
  while (!text.empty()) {
    auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    visit(line);
  }
}

void sketch_rows(const std::function<void(const row_visitor&)>& visit_rows,
                 data_fingerprint& into) {
  constexpr std::array<unsigned char, crypto_shorthash_KEYBYTES> key{};
  std::vector<std::uint64_t> minima(256, UINT64_MAX);
  visit_rows([&](std::string_view row) {
    std::uint64_t hash = 0;
    crypto_shorthash(reinterpret_cast<unsigned char*>(&hash),
                     reinterpret_cast<const unsigned char*>(row.data()), row.size(), key.data());
    into.whole += hash;
    minima[hash >> 56U] = std::min(minima[hash >> 56U], hash);
  });
  for (const auto hash : minima)
    into.sketch.push_back(hash == UINT64_MAX ? -1 : static_cast<int>(hash & 255U));
}

data_fingerprint fingerprint_beside(const std::filesystem::path& ledger) try {
  const auto text = optimizers::read_part(ledger.string() + ".data", 0, fingerprint_bytes_max);
  return text ? nlohmann::json::parse(*text).get<data_fingerprint>() : data_fingerprint();
} catch (const nlohmann::json::exception&) {
  return {};
}

/// Reads the files only if they have changed since `stored` was taken. A query is always read.
data_fingerprint fingerprint_of_files(const data_identity& data, const data_fingerprint& stored) {
  data_fingerprint own{weakly_canonical(absolute(data.path)), 0, 0, {}};
  std::uint64_t changed = 0;
  for (const auto& file : data.files)
    changed += static_cast<std::uint64_t>(last_write_time(file).time_since_epoch().count());
  own.changed = static_cast<std::int64_t>(changed);
  const auto is_query = [](const auto& file) { return database_of(file).has_value(); };
  if (stored.path == own.path && stored.changed == own.changed &&
      std::ranges::none_of(data.files, is_query))
    return stored;
  const auto visit_file = [](const std::filesystem::path& file, const row_visitor& visit) {
    const auto database = database_of(file);
    visit_lines(database ? *database : lines_of_data(file), visit);
  };
  const auto visit_files = [&](const row_visitor& visit) {
    for (const auto& file : data.files) visit_file(file, visit);
  };
  sketch_rows(visit_files, own);
  if (data.files.size() == 1) return own;
  for (const auto& file : data.files) {
    auto& table = own.tables.emplace_back();
    table.path = weakly_canonical(absolute(file));
    sketch_rows([&](const row_visitor& visit) { visit_file(file, visit); }, table);
  }
  return own;
}

using ledger_filter = std::function<bool(const std::filesystem::path&)>;

/// The ledgers in the same folder, without links to `ledger` itself.
std::vector<std::filesystem::path> other_ledgers(const std::filesystem::path& ledger) {
  std::vector<std::filesystem::path> found;
  for (const auto& other : std::set<std::filesystem::path>(
           std::filesystem::directory_iterator(absolute(ledger).parent_path()), {})) {
    if (other.extension() == ".ledger" && exists(other) &&
        !(exists(ledger) && equivalent(other, ledger)))
      found.push_back(other);
  }
  return found;
}

bool counts_members(const std::filesystem::path& ledger) {
  return ledger.stem().extension() == ".members";
}

/// Stores the fingerprint, and links a missing ledger. `subject` begins the sentence it returns.
std::string link_to_same_data(const std::filesystem::path& ledger, const data_fingerprint& own,
                              const std::string& subject, const ledger_filter& is_candidate) {
  const auto folder = absolute(ledger).parent_path();
  if (own != fingerprint_beside(ledger)) {
    create_directories(folder);
    auto problem = pending_file(ledger.string() + ".data")
                       .replace_with(nlohmann::json(own).dump(
                           -1, ' ', false, nlohmann::json::error_handler_t::replace));
    if (!problem.empty()) return problem;
  }
  for (const auto& other : other_ledgers(ledger)) {
    if (is_candidate && !is_candidate(other)) continue;
    const auto known = fingerprint_beside(other);
    // A table's own ledger is kept, and is charged by runs on several: see `ledgers_of_tables`.
    if (known.tables.empty() && own.has_table(known)) continue;
    const bool is_table = own.tables.empty() && known.has_table(own);
    if (is_table ? exists(ledger) : !known.matches(own)) continue;
    const auto found = subject + " of the data behind " + other.string();
    if (exists(ledger))
      return found + ", but another ledger: the privacy spent on these rows is that of both";
    // To the file itself, because the system follows only so many links in a row.
    create_symlink(relative(other, folder), ledger);
    return found + ", and continues that ledger";
  }
  return {};
}

std::string recognise_files(const std::filesystem::path& ledger, data_identity data,
                            const ledger_filter& is_candidate) try {
  std::erase_if(data.files,
                [](const auto& file) { return !is_regular_file(file) && !is_directory(file); });
  if (data.files.empty()) return {};
  const char* verb = database_of(data.files.front()) ? " reads the database" : " has the rows";
  return link_to_same_data(ledger, fingerprint_of_files(data, fingerprint_beside(ledger)),
                           data.path.string() + verb, is_candidate);
} catch (const std::filesystem::filesystem_error& error) {
  return data.path.string() +
         " cannot be compared with the data of other ledgers: " + error.code().message();
}

std::string short_hash_of(std::string_view text) {
  return messages::to_hex(messages::blake3(std::as_bytes(std::span(text)))).substr(0, 16);
}

std::string ledger_name_of(const std::filesystem::path& data) {
  auto place = weakly_canonical(absolute(data));
  if (!place.has_filename()) place = place.parent_path();
  auto name = place.filename().string().substr(0, 64);
  const auto is_odd = [](unsigned char c) { return c > 127 || (!std::isalnum(c) && c != '.'); };
  std::ranges::replace_if(name, is_odd, '_');
  return name + '-' + short_hash_of(place.string());
}

/// A ledger's name appears in messages, so it must not let anybody test a guess about the rows.
/// Needs the folder's lock. Empty if it cannot be stored.
std::string salt_of_names(const std::filesystem::path& folder) {
  if (auto stored = optimizers::read_part(folder / "salt", 0, 64)) return *std::move(stored);
  const auto salt = messages::to_hex(messages::fresh_stream_key().bytes());
  return pending_file(folder / "salt").replace_with(salt).empty() ? salt : "";
}

}  // namespace

std::string recognise_data(const std::filesystem::path& ledger, const std::filesystem::path& data,
                           const std::function<bool(const std::filesystem::path&)>& is_candidate) {
  return recognise_files(ledger, {.path = data, .files = {data}}, is_candidate);
}

messages::result<found_ledger, std::string> find_data_ledger(const std::filesystem::path& folder,
                                                             const data_identity& data,
                                                             optimizers::ledger_unit unit) try {
  create_directories(folder.parent_path());
  if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST)
    return messages::failure{folder.string() + ": " + std::generic_category().message(errno)};
  const auto lock = file_lock::take(folder / ".lock", {.waits = true, .creates_with = 0600});
  if (!lock) return messages::failure{lock.error().text};
  if (::access(folder.c_str(), W_OK) != 0)
    return messages::failure{folder.string() + ": " + std::generic_category().message(errno)};
  const bool of_members = unit == optimizers::ledger_unit::member;
  const char* suffix = of_members ? ".members.ledger" : ".ledger";
  const auto has_unit = [of_members](const std::filesystem::path& other) {
    return counts_members(other) == of_members;
  };
  if (!data.visit_rows) {
    const auto ledger = folder / (ledger_name_of(data.path) + suffix);
    return found_ledger{ledger, recognise_files(ledger, data, has_unit)};
  }
  const auto salt = salt_of_names(folder);
  if (salt.empty()) return messages::failure{folder.string() + " cannot be written"};
  data_fingerprint own;
  sketch_rows(data.visit_rows, own);
  own.path = "memory-" + short_hash_of(salt + std::to_string(own.whole));
  for (std::size_t i = 0; data.tables.size() > 1 && i < data.tables.size(); ++i) {
    auto& table = own.tables.emplace_back();
    table.path = own.path + '/' + std::to_string(i);
    sketch_rows(data.tables[i], table);
  }
  const auto ledger = folder / (own.path + suffix);
  return found_ledger{ledger,
                      link_to_same_data(ledger, own, "the table in memory has the rows", has_unit)};
} catch (const std::filesystem::filesystem_error& error) {
  return messages::failure{folder.string() + ": " + error.code().message()};
}

std::vector<std::filesystem::path> ledgers_of_tables(const std::filesystem::path& ledger) try {
  const auto own = fingerprint_beside(ledger);
  if (own.tables.empty()) return {};
  const auto is_own_table = [&own](const data_fingerprint& data) { return own.has_table(data); };
  std::set<std::filesystem::path> found;
  for (const auto& other : other_ledgers(ledger)) {
    if (counts_members(other) != counts_members(ledger)) continue;
    const auto known = fingerprint_beside(other);
    if (is_own_table(known) || std::ranges::any_of(known.tables, is_own_table))
      found.insert(canonical(other));
  }
  return {found.begin(), found.end()};
} catch (const std::filesystem::filesystem_error&) {
  return {};  // `find_data_ledger` has listed the same folder, and has said so
}

std::string recognise_data_of_host(const std::filesystem::path& ledger,
                                   const std::filesystem::path& data,
                                   const std::filesystem::path& key) {
  return recognise_data(ledger, data, [&key](std::filesystem::path other) {
    while (other.has_extension()) {
      const auto owner = other.replace_extension().string() + key.extension().string();
      if (std::filesystem::exists(owner)) return equivalent(owner, key);
    }
    return true;
  });
}

}  // namespace starling::actors
