// Compiled on a worker around the C that wabt generates from a metered module: its `wasm_engine`.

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
#define BEFORE_ACCESS(type)   \
  MEMCHECK(memory, at, type); \
  __asm__("" ::"m"(INSTANCE->w2c_fuel))
#define INSTANCE ((task_instance*)((char*)memory - offsetof(task_instance, w2c_memory)))

#include "wasm-rt.h"

#ifdef WASM_RT_THREAD_LOCAL  // wabt 1.0.36
#define task_instance w2c_task
#define EXPORTED(name) w2c_task_##name
#define MODULE(action) wasm2c_task_##action
#define INIT_MODULE()
#define UNMAP_GUARD_PAGES(memory)
#else  // wabt 1.0.32, whose runtime unmaps only the pages in use
#define task_instance Z_task_instance_t
#define EXPORTED(name) Z_taskZ_##name
#define MODULE(action) Z_task_##action
#define INIT_MODULE() Z_task_init_module()
#define UNMAP_GUARD_PAGES(memory)   \
  munmap(memory->data, 1ULL << 33); \
  memory->size = 0
#endif

#include "task.c"
#include "wasm-rt-impl.c"
#if __has_include("wasm-rt-mem-impl.c")
#include "wasm-rt-mem-impl.c"
#endif
#if __has_include("wasm-rt-exceptions-impl.c")
#include "wasm-rt-exceptions-impl.c"
#endif

struct module_end {
  const char* trap;
  u64 value;
  s64 fuel;
  s32 grown;
  u32 memory_bytes;
  const u8* memory;
};

__attribute__((visibility("default"))) struct module_end run_task(const char* input, u32 size,
                                                                  u32 length, s64 fuel) {
  static task_instance task;
  static u64 value;
  static bool begun;
  wasm_rt_memory_t* const memory = EXPORTED(memory)(&task);
  if (begun) {
    UNMAP_GUARD_PAGES(memory);
    MODULE(free)(&task);
    memset(&task, 0, sizeof task);
  } else {
    wasm_rt_init();
    INIT_MODULE();
    begun = true;
  }
  const wasm_rt_trap_t trap = wasm_rt_impl_try();
  if (trap == WASM_RT_TRAP_NONE) {
    MODULE(instantiate)(&task);
    *EXPORTED(fuel)(&task) = fuel;
    const u32 at = EXPORTED(place)(&task, size);
    if ((u64)at + size > memory->size) wasm_rt_trap(WASM_RT_TRAP_OOB);
    memcpy(memory->data + at, input, size);
    value = EXPORTED(run)(&task, at, length);
  }
  return (struct module_end){trap ? wasm_rt_strerror(trap) : NULL,
                             value,
                             *EXPORTED(fuel)(&task),
                             *EXPORTED(grown)(&task),
                             memory->size,
                             memory->data};
}
