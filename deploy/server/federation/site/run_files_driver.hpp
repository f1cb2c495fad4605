#pragma once

#include <fstream>

#include "actors/audit/encryption/file_cipher_driver.hpp"
#include "deploy/server/federation/client/member_driver.hpp"

namespace starling::deploy::federation {

/// The files in a run's folder at a site. With a cipher, those that it writes are encrypted.
struct run_files {
  fs::path folder;
  std::shared_ptr<const actors::file_cipher> cipher;

  [[nodiscard]] std::string read(const std::string& name) const;
  void write(const std::string& name, std::string_view content) const;
};

/// One of them that grows, also over several attempts.
class growing_file {
 public:
  growing_file(const run_files& files, const std::string& name);
  void append(std::string_view text);

 private:
  std::shared_ptr<const actors::file_cipher> cipher_;
  std::ofstream out_;
  std::uint64_t entries_ = 0;
};

/// As `remove_all`, also where code has taken a folder's permissions away.
void remove_tree(const fs::path& path);

}  // namespace starling::deploy::federation
