#include "optimizers/datasets/zip/zip_archive.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <optional>
#include <string_view>
#include <utility>

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;
using bytes = std::span<const unsigned char>;

// Signatures and sizes of PKWARE's APPNOTE.TXT, section 4.3.
constexpr std::uint32_t local_header = 0x04034b50;
constexpr std::uint32_t directory_header = 0x02014b50;
constexpr std::uint32_t end_record = 0x06054b50;
constexpr std::uint32_t large_end_record = 0x06064b50;
constexpr std::uint32_t large_end_place = 0x07064b50;
constexpr std::size_t local_header_bytes = 30;
constexpr std::size_t directory_header_bytes = 46;
constexpr std::size_t end_record_bytes = 22;
constexpr std::size_t large_end_record_bytes = 56;
constexpr std::size_t large_end_place_bytes = 20;
constexpr std::size_t remark_bytes_max = 65'535;
constexpr std::uint64_t directory_bytes_max = std::uint64_t{1} << 24U;
constexpr std::uint32_t elsewhere = 0xffffffff;  ///< The number is in the field for large ones.

constexpr std::size_t chunk_bytes = 1U << 16U;
/// Deflate never packs more than 1032 bytes into one (zlib's technical notes).
constexpr std::uint64_t inflated_ratio_max = 1032;

/// The little-endian number of `size` bytes at `at`; 0 behind the end.
std::uint64_t number(bytes from, std::size_t at, std::size_t size) {
  std::uint64_t value = 0;
  if (at > from.size() || from.size() - at < size) return 0;
  for (std::size_t i = size; i-- > 0;) value = value << 8U | from[at + i];
  return value;
}

/// Reads at a place; fewer bytes than asked for where the stream ends.
std::vector<unsigned char> read_at(std::istream& from, std::uint64_t at, std::size_t size) {
  std::vector<unsigned char> out(size);
  from.clear();
  from.seekg(static_cast<std::streamoff>(at));
  from.read(reinterpret_cast<char*>(out.data()), static_cast<std::streamsize>(size));
  out.resize(static_cast<std::size_t>(from.gcount()));
  return out;
}

struct directory_place {
  std::uint64_t at = 0;
  std::uint64_t size = 0;
  std::uint64_t entries = 0;
};

/// What the end of the archive says of its directory.
std::optional<directory_place> find_directory(std::istream& from, std::uint64_t size) {
  const std::uint64_t start =
      size - std::min<std::uint64_t>(size, end_record_bytes + remark_bytes_max);
  const auto tail = read_at(from, start, static_cast<std::size_t>(size - start));
  for (std::size_t at = tail.size() < end_record_bytes ? 0 : tail.size() - end_record_bytes + 1;
       at-- > 0;) {
    if (number(tail, at, 4) != end_record) continue;
    directory_place out{number(tail, at + 16, 4), number(tail, at + 12, 4),
                        number(tail, at + 10, 2)};
    if (start + at < large_end_place_bytes) return out;
    const auto place = read_at(from, start + at - large_end_place_bytes, large_end_place_bytes);
    if (number(place, 0, 4) != large_end_place) return out;
    const auto large = read_at(from, number(place, 8, 8), large_end_record_bytes);
    if (number(large, 0, 4) != large_end_record) return std::nullopt;
    return directory_place{number(large, 48, 8), number(large, 40, 8), number(large, 32, 8)};
  }
  return std::nullopt;
}

/// Sizes above 32 bits are in an extra field, in this order and only where they are needed.
void read_large_sizes(bytes extra, zip_entry& out) {
  while (extra.size() >= 4) {
    const std::size_t length = std::min<std::size_t>(number(extra, 2, 2), extra.size() - 4);
    bytes field = extra.subspan(4, length);
    if (number(extra, 0, 2) == 1) {
      for (std::uint64_t* value : {&out.size, &out.packed, &out.at}) {
        if (*value != elsewhere || field.size() < 8) continue;
        *value = number(field, 0, 8);
        field = field.subspan(8);
      }
      return;
    }
    extra = extra.subspan(4 + length);
  }
}

}  // namespace

zip_member::zip_member(std::shared_ptr<std::istream> from, std::string archive, zip_entry what,
                       std::uint64_t data)
    : from_(std::move(from)),
      name_(std::move(archive) + ", " + what.name),
      what_(std::move(what)),
      next_(data),
      left_(what_.packed) {
  if (!what_.deflated) return;
  inflating_.reset(new z_stream{});
  inflateInit2(inflating_.get(), -MAX_WBITS);  // No header of zlib's own.
}

std::uint64_t zip_member::size_max() const {
  const bool overflows = what_.packed > ~std::uint64_t{0} / inflated_ratio_max;
  const std::uint64_t most =
      what_.deflated && !overflows ? what_.packed * inflated_ratio_max : what_.packed;
  return std::min(what_.size, most);
}

data_error zip_member::error(std::uint64_t at, std::string expected, std::string found) const {
  return {.file = name_, .offset = at, .expected = std::move(expected), .found = std::move(found)};
}

std::size_t zip_member::copy(std::span<unsigned char> out) {
  const auto got = read_at(*from_, next_, std::min<std::uint64_t>(out.size(), left_));
  std::ranges::copy(got, out.begin());
  next_ += got.size();
  left_ -= got.size();
  return got.size();
}

std::size_t zip_member::unpack(std::span<unsigned char> out) {
  z_stream& z = *inflating_;
  z.next_out = out.data();
  z.avail_out = static_cast<unsigned>(out.size());
  while (z.avail_out > 0) {
    if (z.avail_in == 0) {
      packed_.resize(chunk_bytes);
      packed_.resize(copy(packed_));
      z.next_in = packed_.data();
      z.avail_in = static_cast<unsigned>(packed_.size());
    }
    if (inflate(&z, Z_NO_FLUSH) != Z_OK) break;
  }
  return out.size() - z.avail_out;
}

result<std::monostate, data_error> zip_member::read(std::span<unsigned char> out,
                                                    const std::string& what) {
  const std::uint64_t start = offset_;
  const std::uint64_t wanted = out.size();
  while (!out.empty()) {
    const auto part = out.first(std::min(out.size(), chunk_bytes));
    const std::size_t got = what_.deflated ? unpack(part) : copy(part);
    checksum_ =
        static_cast<std::uint32_t>(crc32(checksum_, part.data(), static_cast<unsigned>(got)));
    offset_ += got;
    if (got < part.size()) {
      return failure{error(offset_, what + " up to byte " + std::to_string(start + wanted),
                           "the end, or damaged data")};
    }
    out = out.subspan(got);
  }
  return std::monostate{};
}

result<std::monostate, data_error> zip_member::expect_end() {
  if (offset_ != what_.size) return failure{error(offset_, "the end of the file", "more bytes")};
  if (checksum_ == what_.checksum) return std::monostate{};
  return failure{error(offset_, "the check sum that the archive has for it", "another")};
}

result<zip_archive, data_error> zip_archive::open(const std::filesystem::path& path) {
  std::error_code failed;
  if (std::filesystem::is_directory(path, failed)) {
    return failure{data_error{.file = path.string(), .expected = "a file", .found = "a folder"}};
  }
  auto file = std::make_shared<std::ifstream>(path, std::ios::binary);
  if (!*file) {
    const bool there = std::filesystem::exists(path, failed);
    return failure{data_error{.file = path.string(),
                              .expected = "a readable file",
                              .found = there ? "no right to read it" : "no such file"}};
  }
  return open(std::move(file), path.string());
}

result<zip_archive, data_error> zip_archive::open(std::shared_ptr<std::istream> from,
                                                  std::string name) {
  zip_archive out;
  out.from_ = std::move(from);
  out.name_ = std::move(name);
  const auto refuse = [&](std::uint64_t at, std::string expected, std::string found) {
    return failure{data_error{out.name_, at, std::move(expected), std::move(found)}};
  };
  out.from_->seekg(0, std::ios::end);
  const auto size = static_cast<std::uint64_t>(std::max<std::streamoff>(out.from_->tellg(), 0));
  const auto place = find_directory(*out.from_, size);
  if (!place) return refuse(0, "a ZIP archive, as .npz files are", "no directory of one");
  if (place->entries > zip_entries_max || place->size > directory_bytes_max) {
    return refuse(place->at, "at most " + std::to_string(zip_entries_max) + " files", "more");
  }
  const auto directory = read_at(*out.from_, place->at, static_cast<std::size_t>(place->size));
  bytes rest = directory;
  for (std::uint64_t i = 0; i < place->entries; ++i) {
    const std::uint64_t at = place->at + (directory.size() - rest.size());
    const std::size_t letters = number(rest, 28, 2);
    const std::size_t extra = number(rest, 30, 2);
    const std::size_t length = directory_header_bytes + letters + extra + number(rest, 32, 2);
    if (number(rest, 0, 4) != directory_header || length > rest.size()) {
      return refuse(at, "an entry of the archive's directory", "other bytes, or the end");
    }
    const std::uint64_t method = number(rest, 10, 2);
    if ((number(rest, 8, 2) & 1U) != 0 || (method != 0 && method != 8)) {
      return refuse(at, "files that are stored or deflated, and not encrypted",
                    "method " + std::to_string(method));
    }
    const auto name_of = rest.subspan(directory_header_bytes, letters);
    zip_entry entry{.name = {name_of.begin(), name_of.end()},
                    .at = number(rest, 42, 4),
                    .packed = number(rest, 20, 4),
                    .size = number(rest, 24, 4),
                    .checksum = static_cast<std::uint32_t>(number(rest, 16, 4)),
                    .deflated = method == 8};
    read_large_sizes(rest.subspan(directory_header_bytes + letters, extra), entry);
    out.entries_.push_back(std::move(entry));
    rest = rest.subspan(length);
  }
  return out;
}

result<zip_member, data_error> zip_archive::member(const zip_entry& what) const {
  const auto header = read_at(*from_, what.at, local_header_bytes);
  if (number(header, 0, 4) != local_header) {
    return failure{data_error{name_, what.at, "the file " + what.name, "other bytes"}};
  }
  const std::uint64_t data =
      what.at + local_header_bytes + number(header, 26, 2) + number(header, 28, 2);
  return zip_member(from_, name_, what, data);
}

}  // namespace starling::optimizers
