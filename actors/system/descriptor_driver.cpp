#include "actors/system/descriptor_driver.hpp"

#include <utility>

#include <unistd.h>

namespace starling::actors {

descriptor& descriptor::operator=(descriptor&& other) noexcept {
  std::swap(number_, other.number_);
  return *this;
}

void descriptor::close() {
  if (number_ >= 0) ::close(number_);
  number_ = -1;
}

}  // namespace starling::actors
