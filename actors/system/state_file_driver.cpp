#include "actors/system/state_file_driver.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

#include "actors/system/descriptor_driver.hpp"
#include "actors/system/durable_write_driver.hpp"

namespace starling::actors {
namespace {

class file_on_disk final : public optimizers::state_file {
 public:
  file_on_disk(int number, std::size_t bytes) : file_(number), size_(bytes) {}

  [[nodiscard]] std::size_t size() const override { return size_; }

  void append(std::span<const std::byte> bytes) override {
    size_ += bytes.size();
    if (error_ == 0 &&
        !write_fully(file_.number(), {reinterpret_cast<const char*>(bytes.data()), bytes.size()}))
      error_ = errno;
  }

  [[nodiscard]] bool read(std::size_t offset, std::span<std::byte> into) const override {
    errno = error_ != 0 ? error_ : EIO;
    while (error_ == 0 && !into.empty()) {
      const auto got =
          ::pread(file_.number(), into.data(), into.size(), static_cast<off_t>(offset));
      if (got < 0 && errno == EINTR) continue;
      if (got <= 0) return false;
      offset += static_cast<std::size_t>(got);
      into = into.subspan(static_cast<std::size_t>(got));
    }
    return error_ == 0;
  }

 private:
  descriptor file_;
  std::size_t size_;
  int error_ = 0;
};

}  // namespace

std::shared_ptr<optimizers::state_file> temporary_state_file(const std::filesystem::path& folder) {
  auto name = (folder / ".starling-state-XXXXXX").string();
  const int number = ::mkostemp(name.data(), O_CLOEXEC);
  if (number < 0) return nullptr;
  ::unlink(name.c_str());
  return std::make_shared<file_on_disk>(number, 0);
}

std::shared_ptr<optimizers::state_file> open_state_file(const std::filesystem::path& path) {
  std::error_code unknown;
  const int number =
      is_regular_file(path, unknown) ? ::open(path.c_str(), O_RDONLY | O_CLOEXEC) : -1;
  if (number < 0) return nullptr;
  struct stat found {};
  ::fstat(number, &found);
  return std::make_shared<file_on_disk>(number, static_cast<std::size_t>(found.st_size));
}

}  // namespace starling::actors
