#pragma once

#include <filesystem>

#include "actors/system/descriptor_driver.hpp"
#include "actors/system/passing_folder_driver.hpp"

namespace starling::actors {

/// A temporary folder that `remove_abandoned_task_folders` removes if its process is killed.
class task_folder {
 public:
  task_folder();
  /// Empty if no folder could be created.
  [[nodiscard]] const std::filesystem::path& path() const { return folder_.path(); }

 private:
  descriptor lock_;  // declared first, so that the folder is locked until it is removed
  passing_folder folder_;
};

/// Removes this user's task folders whose process has ended. A folder counts only if it has a task
/// folder's name and marker file, and if nobody holds its lock.
void remove_abandoned_task_folders();

}  // namespace starling::actors
