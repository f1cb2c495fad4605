#include "actors/privacy/ledger/known_data_driver.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include <sodium/crypto_shorthash.h>

#include "actors/system/pending_file_driver.hpp"
#include "optimizers/core/data/parquet_parts.hpp"
#include "optimizers/core/data/query_database.hpp"
#include "optimizers/core/data/whole_file.hpp"

namespace starling::actors {

namespace {

/// `sketch` is a MinHash of the lines, with one permutation. It keeps a byte of each minimum, which
/// does not identify a row.
///
/// Paper: Li and König, "b-Bit Minwise Hashing", WWW 2010.
struct data_fingerprint {
  std::string path;
  std::int64_t changed = 0;
  std::uint64_t whole = 0;  ///< Of all lines, in any order.
  std::vector<int> sketch;  ///< -1: no line fell into that bucket.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(data_fingerprint, path, changed, whole, sketch)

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

void sketch_lines(std::string_view text, data_fingerprint& into) {
  constexpr std::array<unsigned char, crypto_shorthash_KEYBYTES> key{};
  std::vector<std::uint64_t> minima(256, UINT64_MAX);
  while (!text.empty()) {
    auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    std::uint64_t hash = 0;
    crypto_shorthash(reinterpret_cast<unsigned char*>(&hash),
                     reinterpret_cast<const unsigned char*>(line.data()), line.size(), key.data());
    into.whole += hash;
    minima[hash >> 56U] = std::min(minima[hash >> 56U], hash);
  }
  for (const auto hash : minima)
    into.sketch.push_back(hash == UINT64_MAX ? -1 : static_cast<int>(hash & 255U));
}

data_fingerprint fingerprint_beside(const std::filesystem::path& ledger) try {
  const auto text = optimizers::read_part(ledger.string() + ".data", 0, 1 << 16);
  return text ? nlohmann::json::parse(*text).get<data_fingerprint>() : data_fingerprint();
} catch (const nlohmann::json::exception&) {
  return {};
}

}  // namespace

std::string recognise_data(
    const std::filesystem::path& ledger, const std::filesystem::path& data,
    const std::function<bool(const std::filesystem::path&)>& is_candidate) try {
  if (!is_regular_file(data) && !is_directory(data)) return {};
  data_fingerprint own{canonical(data), last_write_time(data).time_since_epoch().count(), 0, {}};
  const auto folder = absolute(ledger).parent_path();
  const auto database = database_of(data);
  if (database) sketch_lines(*database, own);
  if (const auto stored = fingerprint_beside(ledger); stored.path == own.path &&
                                                      stored.changed == own.changed &&
                                                      (!database || stored.whole == own.whole)) {
    own = stored;
  } else {
    if (!database) sketch_lines(lines_of_data(data), own);
    create_directories(folder);
    auto problem = pending_file(ledger.string() + ".data")
                       .replace_with(nlohmann::json(own).dump(
                           -1, ' ', false, nlohmann::json::error_handler_t::replace));
    if (!problem.empty()) return problem;
  }
  for (const auto& other :
       std::set<std::filesystem::path>(std::filesystem::directory_iterator(folder), {})) {
    if (other.extension() != ".ledger" || !exists(other) ||
        (exists(ledger) && equivalent(other, ledger)) || (is_candidate && !is_candidate(other)) ||
        !fingerprint_beside(other).matches(own))
      continue;
    const auto found = data.string() + (database ? " reads the database" : " has the rows") +
                       " of the data behind " + other.string();
    if (exists(ledger))
      return found + ", but another ledger: the privacy spent on these rows is that of both";
    create_symlink(other.filename(), ledger);
    return found + ", and continues that ledger";
  }
  return {};
} catch (const std::filesystem::filesystem_error& error) {
  return data.string() +
         " cannot be compared with the data of other ledgers: " + error.code().message();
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
