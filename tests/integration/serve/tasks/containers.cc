// For Emscripten: a global constructor, the heap, and the standard containers.
#include <cstdlib>
#include <map>
#include <vector>

static volatile int weight = 3;
static const std::vector<int> weights(100, weight + 0);

// A failed `new` calls this, and it would be an import.
extern "C" void __wasi_proc_exit(unsigned) {
  __builtin_trap();
}

extern "C" void* alloc(int size) {
  return std::malloc(size);
}

extern "C" int run(const int* items, int count) {
  const std::vector<int> scratch(100'000, weight - 2);
  std::map<int, int> seen;
  int sum = 0;
  for (int i = 0; i < count; ++i) sum += weights[i % 100] * items[i] + ++seen[items[i] % 7];
  for (int turn = 0; turn < 20; ++turn) {
    for (const int one : scratch) sum = sum * 31 % 1'000'003 + one;
  }
  return sum;
}
