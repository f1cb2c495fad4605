#pragma once

#include <filesystem>
#include <string>

#include "tests/support/scratch_folder.hpp"

namespace support {

/// A folder that stands for "/" of a Linux machine.
struct machine_files {
  scratch_folder root;

  void write(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories((root.path() / name).parent_path());
    root.write(name, text);
  }
};

}  // namespace support
