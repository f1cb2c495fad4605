#include "optimizers/backends/devices/runtime/kernel_cache_driver.hpp"

#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <span>
#include <sstream>
#include <utility>

#include "messages/types/blake3.hpp"
#include "messages/types/octets.hpp"

// An entry is the hash of its name and its binary, in hexadecimal, and then the binary.

namespace starling::optimizers::devices {

namespace {

std::string hash_of_pair(std::string_view first, std::string_view second) {
  const auto both = std::string(first).append(1, '\0').append(second);
  return messages::to_hex(messages::blake3(std::as_bytes(std::span(both))));
}

}  // namespace

kernel_cache::kernel_cache(std::filesystem::path folder, std::string compiler)
    : folder_(std::move(folder)), compiler_(std::move(compiler)) {}

std::filesystem::path kernel_cache::default_folder() {
  for (const auto& [variable, below] : {std::pair{"XDG_CACHE_HOME", "starling/kernels"},
                                        std::pair{"HOME", ".cache/starling/kernels"}}) {
    const char* const value = std::getenv(variable);
    if (value != nullptr && *value == '/') return std::filesystem::path(value) / below;
  }
  return {};
}

std::optional<std::string> kernel_cache::find(std::string_view text) const {
  if (folder_.empty()) return std::nullopt;
  const auto name = hash_of_pair(compiler_, text);
  std::ostringstream read;
  read << std::ifstream(folder_ / name, std::ios::binary).rdbuf();
  const auto entry = read.view();
  if (entry.size() <= name.size()) return std::nullopt;
  const auto binary = entry.substr(name.size());
  if (!entry.starts_with(hash_of_pair(name, binary))) return std::nullopt;
  return std::string(binary);
}

void kernel_cache::store(std::string_view text, std::string_view binary) const {
  if (folder_.empty()) return;
  std::error_code failure;
  std::filesystem::create_directories(folder_, failure);
  const auto name = hash_of_pair(compiler_, text);
  auto draft = (folder_ / name).string() + ".XXXXXX";
  const int descriptor = ::mkstemp(draft.data());
  if (descriptor < 0) return;
  ::close(descriptor);
  std::ofstream(draft, std::ios::binary) << hash_of_pair(name, binary) << binary;
  std::filesystem::rename(draft, folder_ / name, failure);
  if (failure) std::filesystem::remove(draft, failure);
}

}  // namespace starling::optimizers::devices
