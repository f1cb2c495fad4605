#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/system/file_lock_driver.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// The part of a run folder that no manifest lists, and that exists until the run is over.
inline constexpr const char* unfinished_folder_name = "unfinished";

/// One process's claim on a run folder. In `unfinished/`, which only its owner may read, it keeps a
/// lock, the name of the swarm file, and the checkpoint of a run without `checkpoint.path`.
class unfinished_folder {
 public:
  using claimed = messages::result<std::shared_ptr<unfinished_folder>, std::string>;

  /// Makes `run_folder` if it is missing. `source` names the swarm file.
  /// Errors: a sentence where it cannot be written, or another process has claimed it.
  static claimed claim(const std::filesystem::path& run_folder, const std::string& source);
  /// Claims the first of `runs`/NAME, `runs`/NAME-2 and so on that does not exist.
  static claimed claim_new(const std::filesystem::path& runs, const std::string& name,
                           const std::string& source);
  /// Those of these folders in which a run of `source` has begun and not ended, in their order.
  static std::vector<std::filesystem::path> of_source(const std::filesystem::path& runs,
                                                      const std::string& name,
                                                      const std::string& source);
  static std::filesystem::path checkpoint_in(const std::filesystem::path& run_folder);

  unfinished_folder(std::filesystem::path run_folder, std::optional<actors::file_lock> lock,
                    bool is_new);
  /// Removes `unfinished/` unless there is something to continue, and a new folder that is empty.
  ~unfinished_folder();
  unfinished_folder(const unfinished_folder&) = delete;
  unfinished_folder& operator=(const unfinished_folder&) = delete;

  [[nodiscard]] const std::filesystem::path& run_folder() const { return run_folder_; }
  [[nodiscard]] std::filesystem::path checkpoint() const { return checkpoint_in(run_folder_); }

  /// The run saves to `file`, which may be elsewhere. The claim stays while that exists.
  void saves_to(std::filesystem::path file) { saved_to_ = std::move(file); }
  /// After the run. Unless it `can_continue`, deletes the checkpoint here with all that it needs.
  void release(bool can_continue);

 private:
  std::filesystem::path run_folder_;
  std::filesystem::path saved_to_;
  std::optional<actors::file_lock> lock_;  ///< None where the file system has no locks.
  bool is_new_;
  bool is_released_ = false;
};

}  // namespace starling::deploy
