#pragma once

#include <string>

namespace starling::deploy {

struct archived_file {
  std::string name;  ///< With folders; at most 100 bytes.
  std::string content;
  unsigned rights = 0644;  ///< As chmod takes them.
};

}  // namespace starling::deploy
