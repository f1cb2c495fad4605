// Compiled on a worker around what wasm2c makes of a metered module: its `wasm_engine`.

// In the place of wasm2c's DEFINE_LOAD and DEFINE_STORE, whose memcpy might write anywhere: after
// each store a compiler would read the fuel and the memory's address again. Being volatile,
// accesses of different types keep their order, and one that nobody uses still traps.
#define TYPED_LOAD(name, stored, extended, result)              \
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
#define INSTANCE ((Z_task_instance_t*)((char*)memory - offsetof(Z_task_instance_t, w2c_memory)))

#include "task.c"
#include "wasm-rt-impl.c"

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
  static Z_task_instance_t task;
  static u64 value;
  static bool begun;
  wasm_rt_memory_t* const memory = Z_taskZ_memory(&task);
  if (begun) {
    munmap(memory->data, 1ULL << 33);  // with its guard pages, which the runtime leaves mapped
    memory->size = 0;
    Z_task_free(&task);
    memset(&task, 0, sizeof task);
  } else {
    wasm_rt_init();
    Z_task_init_module();
    begun = true;
  }
  const wasm_rt_trap_t trap = wasm_rt_impl_try();
  if (trap == WASM_RT_TRAP_NONE) {
    Z_task_instantiate(&task);
    *Z_taskZ_fuel(&task) = fuel;
    const u32 at = Z_taskZ_place(&task, size);
    if ((u64)at + size > memory->size) wasm_rt_trap(WASM_RT_TRAP_OOB);
    memcpy(memory->data + at, input, size);
    value = Z_taskZ_run(&task, at, length);
  }
  return (struct module_end){trap ? wasm_rt_strerror(trap) : NULL,
                             value,
                             *Z_taskZ_fuel(&task),
                             *Z_taskZ_grown(&task),
                             memory->size,
                             memory->data};
}
