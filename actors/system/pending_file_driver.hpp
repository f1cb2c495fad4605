#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "actors/system/descriptor_driver.hpp"
#include "actors/system/output_place_driver.hpp"

namespace starling::actors {

/// All that the program writes into a file whose name somebody gave it.
///
/// Content lies beside its place until it is whole and on the disk, and then takes it at once:
/// whoever looks, also after the power has failed, finds what was there before or all of this. Gone
/// where it is not published. Links are followed first. A device or a pipe is written into as it
/// is; so is a file whose folder takes no other, or that is mounted by itself.
///
/// Errors: a sentence with the path; else empty.
class pending_file {
 public:
  /// Who waits for a pipe's reader to come and to read, and for how long.
  enum class reader { awaited, expected };

  explicit pending_file(std::filesystem::path path, reader of_pipe = reader::awaited);
  pending_file(const pending_file&) = delete;
  pending_file& operator=(const pending_file&) = delete;
  ~pending_file();

  /// `who`: who may read it; none: whoever could read the file before, or as is usual.
  std::string write(std::string_view content, std::optional<std::filesystem::perms> who = {});
  /// Passes the content to its argument, piece by piece. Both return false, with errno, on failure.
  using pieces = std::function<bool(const std::function<bool(std::string_view)>&)>;
  std::string write_pieces(const pieces& content, std::optional<std::filesystem::perms> who = {});
  /// Takes the place of what has the name only where that is asked for.
  std::string publish(bool replace);
  /// Writes and publishes in one step.
  std::string replace_with(std::string_view content,
                           std::optional<std::filesystem::perms> who = {});

  [[nodiscard]] const output_place& place() const { return place_; }

 private:
  std::string write_as_it_is(const pieces& content, int flags);

  std::filesystem::path named_;
  reader reader_;
  output_place place_;
  std::filesystem::path pending_;
  std::optional<descriptor> held_;  ///< Open, and locked, until it has its place.
  bool made_ = false;
};

/// Replaces a file without `pending_file`'s fallbacks: it returns false, and sets errno, where it
/// cannot rename or cannot flush the directory. The caller holds a lock that all writers take, so
/// an existing PATH.new is the remainder of a crash.
[[nodiscard]] bool replace_locked_file(const std::filesystem::path& path, std::string_view content);

/// "PATH: WHAT: " and what the operating system said last.
std::string why(const std::filesystem::path& path, const char* what);

}  // namespace starling::actors
