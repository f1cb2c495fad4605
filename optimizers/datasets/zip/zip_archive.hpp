#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <iosfwd>
#include <memory>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"

namespace starling::optimizers {

/// Of an archive; more files than an .npz has arrays.
inline constexpr std::size_t zip_entries_max = 10'000;

/// What an archive says of one of its files.
struct zip_entry {
  std::string name;
  std::uint64_t at = 0;      ///< Where its own header begins; 0 if it has no packed bytes.
  std::uint64_t packed = 0;  ///< Bytes in the archive …
  std::uint64_t size = 0;    ///< … and unpacked.
  std::uint32_t checksum = 0;
  bool deflated = false;
  std::uint64_t index = 0;  ///< Its position in the archive's directory.
};

/// A file of an archive, read once from front to back, as an `input_file` is.
class zip_member {
 public:
  /// Fills `out` or fails: the file ends, or is damaged. `what` names the bytes.
  messages::result<std::monostate, data_error> read(std::span<unsigned char> out,
                                                    const std::string& what);
  /// Fails where anything is left, or where the check sum is wrong.
  messages::result<std::monostate, data_error> expect_end();

  /// With that of the archive, as errors have it.
  [[nodiscard]] const std::string& name() const { return name_; }
  /// Bytes that were read; a place in the unpacked file.
  [[nodiscard]] std::uint64_t offset() const { return offset_; }
  /// The unpacked file has no more bytes than this.
  [[nodiscard]] std::uint64_t size_max() const;
  /// An error at byte `at`.
  [[nodiscard]] data_error error(std::uint64_t at, std::string expected, std::string found) const;

 private:
  friend class zip_archive;
  struct handle;
  zip_member(std::shared_ptr<handle> file, const std::string& archive, zip_entry what);

  std::shared_ptr<handle> file_;
  std::string name_;
  zip_entry what_;
  std::uint64_t offset_ = 0;
};

/// A ZIP archive of stored or deflated files, with or without ZIP64, read by libzip.
///
/// Members share its stream: one is read at a time. For any bytes a value, or an error.
class zip_archive {
 public:
  static messages::result<zip_archive, data_error> open(const std::filesystem::path& path);
  /// `name` stands for the archive in errors.
  static messages::result<zip_archive, data_error> open(std::shared_ptr<std::istream> from,
                                                        std::string name);

  [[nodiscard]] const std::vector<zip_entry>& entries() const { return entries_; }
  /// `what`: one of the entries.
  [[nodiscard]] messages::result<zip_member, data_error> member(const zip_entry& what) const;

 private:
  struct handle;
  zip_archive() = default;

  std::shared_ptr<handle> archive_;
  std::string name_;
  std::vector<zip_entry> entries_;
};

}  // namespace starling::optimizers
