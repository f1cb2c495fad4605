#include "optimizers/core/data/whole_file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <fstream>
#include <system_error>

#include "optimizers/core/machine/memory.hpp"

namespace starling::optimizers {

messages::result<std::string, std::string> read_whole(const std::filesystem::path& path) {
  constexpr std::uintmax_t file_bytes_max = std::uintmax_t{4} << 30U;
  std::error_code error;
  if (const auto size = std::filesystem::file_size(path, error); !error && size > file_bytes_max) {
    return messages::failure{path.string() + ": exceeds 4 GiB"};
  }
  return read_part(path, 0, file_bytes_max);
}

messages::result<std::string, std::string> read_part(const std::filesystem::path& path,
                                                     std::uintmax_t offset, std::uintmax_t size) {
  const auto unreadable = [&path](const std::error_code& cause) {
    return messages::failure{path.string() + ": cannot be read: " + cause.message()};
  };
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) {
    if (error) return unreadable(error);
    const bool is_directory = std::filesystem::is_directory(path, error);
    return messages::failure{path.string() + ": cannot be read: it is " +
                             (is_directory ? "a folder" : "a pipe or a device") +
                             ", and a regular file is expected"};
  }
  const std::uintmax_t file_bytes = std::filesystem::file_size(path, error);
  if (error) return unreadable(error);
  size = std::min(size, file_bytes - std::min(offset, file_bytes));
  if (const auto shortage = check_memory(size)) {
    return messages::failure{path.string() + ": reading it " + to_string(*shortage)};
  }
  errno = 0;
  std::ifstream in(path, std::ios::binary);
  if (offset > 0) in.seekg(static_cast<std::streamoff>(offset));
  std::string bytes(size, '\0');
  if (!in || !in.read(bytes.data(), static_cast<std::streamsize>(size))) {
    return unreadable({errno != 0 ? errno : EIO, std::generic_category()});
  }
  return bytes;
}

}  // namespace starling::optimizers
