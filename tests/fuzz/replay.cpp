#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <vector>

#include "tests/support/entry_points.hpp"

// Runs a fuzz target over the files of a folder, each whole and cut at every length.

using fuzz_target = support::entry_point<int(const std::uint8_t*, std::size_t)>;

int main(int argc, char** argv) {
  auto* const target = argc == 3 ? fuzz_target::find(std::string(argv[1]) + "_fuzz") : nullptr;
  if (target == nullptr || !std::filesystem::is_directory(argv[2])) {
    std::fputs("usage: replay TARGET FOLDER\n", stderr);
    return 2;
  }
  std::size_t files = 0;
  for (const auto& entry : std::filesystem::directory_iterator(argv[2])) {
    std::ifstream file(entry.path(), std::ios::binary);
    const std::vector<char> bytes{std::istreambuf_iterator<char>(file), {}};
    ++files;
    for (std::size_t size = bytes.size();; size = size > 4096 ? size / 2 : size - 1) {
      // A copy of exactly this size: a sanitizer sees a read past its end.
      const auto* first = reinterpret_cast<const std::uint8_t*>(bytes.data());
      const std::vector<std::uint8_t> part(first, first + size);
      target(part.data(), part.size());
      if (size == 0) break;
    }
  }
  std::printf("%zu files replayed\n", files);
  return files > 0 ? 0 : 1;
}
