// Compiled on a worker around the C that wabt generates from a metered module: its `task_engine`.
// task.h defines CHECK_BOUNDS as 1 if the process cannot reserve the addresses for guard pages.

#include <sys/mman.h>

#include "wasm-rt.h"

#ifdef WASM_RT_THREAD_LOCAL  // wabt 1.0.36
#define task_instance w2c_task
#define EXPORTED(name) w2c_task_##name
#define MODULE(action) wasm2c_task_##action
#define INIT_MODULE()
#define LOCAL(name) var_##name
#else  // wabt 1.0.32
#define task_instance Z_task_instance_t
#define EXPORTED(name) Z_taskZ_##name
#define MODULE(action) Z_task_##action
#define INIT_MODULE() Z_task_init_module()
#define LOCAL(name) w2c_##name
#endif

// In the place of wasm2c's DEFINE_LOAD and DEFINE_STORE, whose memcpy might write anywhere: after
// each store a compiler would read the fuel and the memory's address again. Being volatile,
// accesses of different types keep their order, and one that nobody uses still traps.
#define TYPED_LOAD(name, stored, extended, result, ...)         \
  static inline result name(wasm_rt_memory_t* memory, u64 at) { \
    BEFORE_ACCESS(stored);                                      \
    return (result)(extended)CELL(stored);                      \
  }
#define TYPED_STORE(name, stored, given)                                   \
  static inline void name(wasm_rt_memory_t* memory, u64 at, given value) { \
    BEFORE_ACCESS(stored);                                                 \
    CELL(stored) = (stored)value;                                          \
  }
#define CELL(type) \
  (*(volatile struct __attribute__((packed)) { type value; }*)&memory->data[at]).value
// The fuel is written out first: a trap would lose what is in a register.
#define BEFORE_ACCESS(type)                                                  \
  MEMCHECK(memory, at, type);                                                \
  if (CHECK_BOUNDS && UNLIKELY(at + sizeof(type) > memory->size)) TRAP(OOB); \
  __asm__("" ::"m"(INSTANCE->w2c_fuel))
#define INSTANCE ((task_instance*)((char*)memory - offsetof(task_instance, w2c_memory)))

// Counted loops; see wabt_loop_driver.hpp. `counter` is the loop's condition in its first turn.
#define TURNS_MIN 4
#define COUNT_TURNS(counter, step, cost)                                   \
  const u32 distance = (step) > 0 ? -(u32)(counter) : (u32)(counter);      \
  const u32 step_size = (step) > 0 ? (step) : -(step);                     \
  const s64 turns = (s64)(distance / step_size) + 1;                       \
  const s64 fuel_left = (s64)instance->w2c_fuel - turns * (cost);          \
  bool fits = distance % step_size == 0 && turns >= TURNS_MIN && fuel_left >= 0
// The first turn touches the bytes from `address + low` up to `address + high`.
#define ARRAY(name, address, stride, low, high)                                     \
  const s64 name##_start = (u32)(address), name##_stride = (stride);                \
  const s64 name##_span = (turns - 1) * name##_stride;                              \
  fits = fits && name##_start + (low) + ((stride) < 0 ? name##_span : 0) >= 0 &&    \
         name##_start + (high) + ((stride) > 0 ? name##_span : 0) <=                \
             (s64)instance->w2c_memory.size;                                        \
  u8* const name = instance->w2c_memory.data + name##_start
#define FOR_EACH_TURN                               \
  if (LIKELY(fits)) instance->w2c_fuel = fuel_left; \
  if (LIKELY(fits))                                 \
    for (s64 turn = 0; turn < turns; ++turn)
#define ELEMENT(type, array, offset) \
  (*(unaligned_##type*)(array + turn * array##_stride + (offset)))
#define UNALIGNED(name, type) typedef type __attribute__((may_alias, aligned(1))) unaligned_##name
UNALIGNED(u8, uint8_t);
UNALIGNED(s8, int8_t);
UNALIGNED(u16, uint16_t);
UNALIGNED(s16, int16_t);
UNALIGNED(u32, uint32_t);
UNALIGNED(s32, int32_t);
UNALIGNED(u64, uint64_t);
UNALIGNED(f32, float);
UNALIGNED(f64, double);

// All runs share one range of addresses, which `reserve_task_memory` maps without access. wabt's
// runtime would map a new one for each run, and abort if it cannot.
#define WASM_PAGE_BYTES 65536
static uint8_t* reserved;

static uint32_t grow_memory(wasm_rt_memory_t* memory, uint64_t pages) {
  const uint64_t before = memory->pages;
  if (before + pages > memory->max_pages) return -1;
  if (pages > 0 && mprotect(reserved + memory->size, pages * WASM_PAGE_BYTES,
                            PROT_READ | PROT_WRITE) != 0) {
    return -1;
  }
  memory->pages += pages;
  memory->size += pages * WASM_PAGE_BYTES;
  return before;
}

static void allocate_memory(wasm_rt_memory_t* memory, uint64_t pages, uint64_t max_pages, ...) {
  memory->data = reserved;
  memory->max_pages = max_pages;
  if (grow_memory(memory, pages) != 0) abort();
}

/// A new mapping replaces the pages, so the next run finds zeros.
static void free_memory(wasm_rt_memory_t* memory) {
  if (memory->size > 0 && mmap(reserved, memory->size, PROT_NONE,
                               MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) == MAP_FAILED) {
    abort();
  }
}

#define wasm_rt_allocate_memory allocate_memory
#define wasm_rt_grow_memory grow_memory
#define wasm_rt_free_memory free_memory
#include "task.c"
#undef wasm_rt_allocate_memory
#undef wasm_rt_grow_memory
#undef wasm_rt_free_memory

#include "wasm-rt-impl.c"
#if __has_include("wasm-rt-mem-impl.c")
#include "wasm-rt-mem-impl.c"
#endif
#if __has_include("wasm-rt-exceptions-impl.c")
#include "wasm-rt-exceptions-impl.c"
#endif

/// As in task_run.hpp.
struct module_end {
  const char* trap;
  u64 value;
  s64 fuel;
  s32 grown;
  u32 memory_bytes;
  const u8* memory;
  u32 input_address;
  s32 gap_pages;
};

static task_instance task;
static bool instantiated;

#pragma GCC visibility push(default)

/// Called once. Without bounds checks, `guarded_bytes` cover every address that a module can form.
bool reserve_task_memory(u64 limit_bytes, u64 guarded_bytes) {
  wasm_rt_init();
  INIT_MODULE();
  reserved = mmap(NULL, CHECK_BOUNDS ? limit_bytes : guarded_bytes, PROT_NONE,
                  MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return reserved != MAP_FAILED;
}

void release_task(void) {
  if (!instantiated) return;
  MODULE(free)(&task);
  memset(&task, 0, sizeof task);
  instantiated = false;
}

struct module_end run_task(const char* input, u32 size, u32 placement, s64 fuel) {
  static u64 value;  // These survive a trap's longjmp.
  static u32 address;
  static bool started;
  release_task();
  instantiated = true;
  started = false;
  address = 0;
  wasm_rt_memory_t* const memory = EXPORTED(memory)(&task);
  const wasm_rt_trap_t trap = wasm_rt_impl_try();
  if (trap == WASM_RT_TRAP_NONE) {
    MODULE(instantiate)(&task);
    started = true;
    *EXPORTED(fuel)(&task) = fuel;
    address = EXPORTED(place)(&task, size, placement);
    if ((u64)address + size > memory->size) wasm_rt_trap(WASM_RT_TRAP_OOB);
    memcpy(memory->data + address, input, size);
    value = EXPORTED(run)(&task, address, size);
  }
  if (!started) return (struct module_end){wasm_rt_strerror(trap), .fuel = fuel, .gap_pages = -1};
  return (struct module_end){trap ? wasm_rt_strerror(trap) : NULL,
                             value,
                             *EXPORTED(fuel)(&task),
                             *EXPORTED(fault)(&task),
                             memory->size,
                             memory->data,
                             address,
                             *EXPORTED(gap)(&task)};
}

#pragma GCC visibility pop
