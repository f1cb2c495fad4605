#include "actors/system/passing_folder_driver.hpp"

#include <cstdlib>
#include <string>
#include <system_error>

namespace starling::actors {

passing_folder::passing_folder() {
  std::string name = (std::filesystem::temp_directory_path() / "starling-XXXXXX").string();
  if (mkdtemp(name.data()) != nullptr) path_ = name;
}

passing_folder::~passing_folder() {
  std::error_code ignored;
  if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

}  // namespace starling::actors
