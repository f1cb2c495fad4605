// Needs no library: a global constructor, and a fixed buffer for the input.
static volatile int seed = 3;
static const int factor = seed;

extern "C" void* alloc(unsigned size) {
  static int buffer[1000];
  return size <= sizeof buffer ? buffer : nullptr;
}

extern "C" int run(const int* items, int count) {
  unsigned sum = 0;
  for (int turn = 0; turn < 12'000; ++turn) {
    for (int i = 0; i < count; ++i) sum = sum * 31 + factor * items[i];
  }
  return static_cast<int>(sum >> 1);
}
