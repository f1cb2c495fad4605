#include <cstdio>
#include <string>

#include "tests/support/entry_points.hpp"

// Runs the example whose name the program was called by.
int main(int count, char** words) {
  const std::string path = words[0];
  const auto name = path.substr(path.rfind('/') + 1);
  if (auto* run = support::entry_point<int()>::find(name)) return run();
  if (auto* run = support::entry_point<int(int, char**)>::find(name)) return run(count, words);
  std::fputs("call this program through one of the links beside it\n", stderr);
  return 2;
}
