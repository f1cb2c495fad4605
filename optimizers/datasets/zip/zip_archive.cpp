#include "optimizers/datasets/zip/zip_archive.hpp"

#include <zip.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <limits>
#include <optional>
#include <utility>

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;

constexpr std::uint64_t directory_bytes_max = std::uint64_t{1} << 24U;
/// Deflate never packs more than 1032 bytes into one (zlib's technical notes).
constexpr std::uint64_t inflated_ratio_max = 1032;

/// A seekable stream as a source for libzip.
struct zip_stream {
  std::shared_ptr<std::istream> from;
  std::uint64_t size = 0;
  std::uint64_t position = 0;
  /// Limits what libzip reads, and so the memory and time it spends on a directory.
  std::uint64_t read_budget = directory_bytes_max;
  /// libzip reports no header offsets, but it seeks to the header first when it opens a file.
  std::optional<std::uint64_t> first_seek{};

  zip_int64_t read(void* out, std::uint64_t bytes) {
    from->read(static_cast<char*>(out), static_cast<std::streamsize>(std::min(bytes, read_budget)));
    position += static_cast<std::uint64_t>(from->gcount());
    read_budget -= static_cast<std::uint64_t>(from->gcount());
    return from->gcount();
  }

  zip_int64_t seek(zip_int64_t target) {
    if (target < 0) return -1;
    from->clear();
    // libzip seeks before every read, and a real seek would empty the stream's buffer.
    if (std::cmp_not_equal(target, position)) from->seekg(target);
    position = static_cast<std::uint64_t>(target);
    if (!first_seek) first_seek = position;
    return 0;
  }

  static zip_int64_t call(void* state, void* data, zip_uint64_t bytes, zip_source_cmd_t command) {
    auto& self = *static_cast<zip_stream*>(state);
    switch (command) {
      case ZIP_SOURCE_SUPPORTS:
        return ZIP_SOURCE_SUPPORTS_SEEKABLE |
               ZIP_SOURCE_MAKE_COMMAND_BITMASK(ZIP_SOURCE_ACCEPT_EMPTY);
      case ZIP_SOURCE_READ:
        return self.read(data, bytes);
      case ZIP_SOURCE_SEEK:
        return self.seek(
            zip_source_seek_compute_offset(self.position, self.size, data, bytes, nullptr));
      case ZIP_SOURCE_TELL:
        return static_cast<zip_int64_t>(self.position);
      case ZIP_SOURCE_STAT:
        static_cast<zip_stat_t*>(data)->size = self.size;
        static_cast<zip_stat_t*>(data)->valid |= ZIP_STAT_SIZE;
        return sizeof(zip_stat_t);
      case ZIP_SOURCE_ERROR:  // Only a seek can fail.
        std::ranges::copy(std::array{ZIP_ER_SEEK, 0}, static_cast<int*>(data));
        return 2 * sizeof(int);
      default:  // Opening and closing need nothing, and an empty file is not accepted.
        return 0;
    }
  }
};

}  // namespace

struct zip_archive::handle {
  zip_stream stream;
  std::unique_ptr<zip_t, decltype(&zip_discard)> zip{nullptr, zip_discard};

  /// Reads the directory, and returns libzip's error code.
  int open() {
    stream.from->seekg(0, std::ios::end);
    stream.size = static_cast<std::uint64_t>(std::max<std::streamoff>(stream.from->tellg(), 0));
    stream.position = stream.size;
    zip_error_t error;
    zip_error_init(&error);
    zip_source_t* const source = zip_source_function_create(zip_stream::call, &stream, &error);
    zip.reset(zip_open_from_source(source, ZIP_RDONLY, &error));
    if (!zip) zip_source_free(source);
    return zip_error_code_zip(&error);
  }

  std::uint64_t header_offset(std::uint64_t index) {
    stream.first_seek.reset();
    if (auto* raw = zip_fopen_index(zip.get(), index, ZIP_FL_ENCRYPTED)) zip_fclose(raw);
    return stream.first_seek.value_or(0);
  }
};

struct zip_member::handle {
  std::shared_ptr<void> archive;  ///< Must outlive the file.
  std::unique_ptr<zip_file_t, decltype(&zip_fclose)> file{nullptr, zip_fclose};
};

zip_member::zip_member(std::shared_ptr<handle> file, const std::string& archive, zip_entry what)
    : file_(std::move(file)), name_(archive + ", " + what.name), what_(std::move(what)) {}

std::uint64_t zip_member::size_max() const {
  const bool overflows = what_.packed > ~std::uint64_t{0} / inflated_ratio_max;
  const std::uint64_t most =
      what_.deflated && !overflows ? what_.packed * inflated_ratio_max : what_.packed;
  return std::min(what_.size, most);
}

data_error zip_member::error(std::uint64_t at, std::string expected, std::string found) const {
  return {.file = name_, .offset = at, .expected = std::move(expected), .found = std::move(found)};
}

result<std::monostate, data_error> zip_member::read(std::span<unsigned char> out,
                                                    const std::string& what) {
  const std::uint64_t end = offset_ + out.size();
  const zip_int64_t got = zip_fread(file_->file.get(), out.data(), out.size());
  offset_ += static_cast<std::uint64_t>(std::max<zip_int64_t>(got, 0));
  if (offset_ == end) return std::monostate{};
  return failure{
      error(offset_, what + " up to byte " + std::to_string(end), "the end, or damaged data")};
}

result<std::monostate, data_error> zip_member::expect_end() {
  // libzip compares the check sum when a read reaches the end.
  unsigned char more = 0;
  const zip_int64_t got = offset_ == what_.size ? zip_fread(file_->file.get(), &more, 1) : 1;
  if (got == 0) return std::monostate{};
  if (got > 0) return failure{error(offset_, "the end of the file", "more bytes")};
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
  out.name_ = std::move(name);
  out.archive_ = std::make_shared<handle>(handle{.stream = {std::move(from)}});
  const auto reject = [&](std::uint64_t at, std::string expected, std::string found) {
    return failure{data_error{out.name_, at, std::move(expected), std::move(found)}};
  };
  handle& archive = *out.archive_;
  const int code = archive.open();
  const zip_int64_t count = zip_get_num_entries(archive.zip.get(), 0);
  if (archive.stream.read_budget == 0 || std::cmp_greater(count, zip_entries_max)) {
    return reject(0, "at most " + std::to_string(zip_entries_max) + " files", "more");
  }
  if (!archive.zip && code == ZIP_ER_NOZIP) {
    return reject(0, "a ZIP archive, as .npz files are", "no directory of one");
  }
  archive.stream.read_budget = std::numeric_limits<std::uint64_t>::max();
  const auto damaged = reject(0, "an entry of the archive's directory", "other bytes, or the end");
  if (!archive.zip) return damaged;
  for (std::uint64_t index = 0; std::cmp_less(index, count); ++index) {
    zip_stat_t stat;
    if (zip_stat_index(archive.zip.get(), index, ZIP_FL_ENC_RAW, &stat) != 0) return damaged;
    const std::uint64_t at = archive.header_offset(index);
    const bool deflated = stat.comp_method == ZIP_CM_DEFLATE;
    if (stat.encryption_method != ZIP_EM_NONE || (!deflated && stat.comp_method != ZIP_CM_STORE)) {
      return reject(at, "files that are stored or deflated, and not encrypted",
                    "method " + std::to_string(stat.comp_method));
    }
    out.entries_.push_back({stat.name, at, stat.comp_size, stat.size, stat.crc, deflated, index});
  }
  return out;
}

result<zip_member, data_error> zip_archive::member(const zip_entry& what) const {
  auto opened = std::make_shared<zip_member::handle>(zip_member::handle{archive_});
  opened->file.reset(zip_fopen_index(archive_->zip.get(), what.index, 0));
  if (!opened->file)
    return failure{data_error{name_, what.at, "the file " + what.name, "other bytes"}};
  return zip_member(std::move(opened), name_, what);
}

}  // namespace starling::optimizers
