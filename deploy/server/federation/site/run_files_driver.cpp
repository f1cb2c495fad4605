#include "deploy/server/federation/site/run_files_driver.hpp"

#include "actors/audit/decryption_driver.hpp"
#include "actors/audit/encryption/sealed_records.hpp"
#include "actors/system/private_file_driver.hpp"
#include "messages/security/files/encrypted_input.hpp"

namespace starling::deploy::federation {

std::string run_files::read(const std::string& name) const {
  auto bytes = read_file(folder / name);
  if (!messages::is_sealed_file(bytes) && !bytes.starts_with(actors::sealed_stream_begin))
    return bytes;
  if (!cipher)
    throw std::runtime_error(name + " is encrypted, and site.yaml names no key any more");
  auto opened = actors::decrypt_file(folder / name, *cipher);
  if (!opened) throw std::runtime_error(opened.error());
  return std::move(opened->content);
}

void run_files::write(const std::string& name, std::string_view content) const {
  write_file(folder / name, cipher ? cipher->seal(content) : content);
}

growing_file::growing_file(const run_files& files, const std::string& name)
    : cipher_(files.cipher) {
  const auto path = files.folder / name;
  if (cipher_) {  // a stream that a crash has cut cannot be continued
    write_file(path, std::string(actors::sealed_stream_begin) +
                         actors::sealed_stream_entry(
                             entries_++, fs::exists(path) ? files.read(name) : "", *cipher_));
  }
  actors::make_private_file(path);
  out_.open(path, std::ios::app | std::ios::binary);
}

void growing_file::append(std::string_view text) {
  if (!text.empty())
    out_ << (cipher_ ? actors::sealed_stream_entry(entries_++, text, *cipher_) : text)
         << std::flush;
}

void remove_tree(const fs::path& path) {
  if (fs::is_directory(fs::symlink_status(path))) {
    fs::permissions(path, fs::perms::owner_all);
    for (const auto& entry : std::vector<fs::path>(fs::directory_iterator(path), {}))
      remove_tree(entry);
  }
  fs::remove(path);
}

}  // namespace starling::deploy::federation
