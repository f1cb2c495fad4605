#pragma once

#include <string>

namespace starling::actors {

/// A directory to write into, made where it is missing.
class output_directory {
 public:
  /// Empty, or why it cannot be made or written into.
  std::string claim(const std::string& path);
  /// Leaves no trace of a claim that nothing came of.
  void release() const;

 private:
  std::string made_;  ///< Empty where it was there before.
};

}  // namespace starling::actors
