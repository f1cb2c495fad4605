#include "actors/jobs/sandbox/cell_driver.hpp"

#include <cstdio>
#include <fstream>
#include <vector>

#include <dlfcn.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <malloc.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "actors/jobs/sandbox/wabt_interpreter_driver.hpp"
#include "actors/jobs/sandbox/wabt_rewrite_driver.hpp"
#include "actors/jobs/sandbox/wabt_translator_driver.hpp"
#include "messages/instruction_sets.hpp"

namespace starling::actors {

namespace {

#ifdef __aarch64__
constexpr std::uint32_t own_architecture = AUDIT_ARCH_AARCH64;
#else
constexpr std::uint32_t own_architecture = AUDIT_ARCH_X86_64;
#endif

/// A 32-bit address plus a 32-bit offset, and the width of the access.
constexpr std::uint64_t guarded_bytes = (std::uint64_t{8} << 30U) + wasm_page_bytes;
/// What an engine may use beside the module's memory, for example to read the module.
constexpr std::uint64_t engine_mb_max = 2048;
constexpr rlim_t compiled_stack_bytes_max = 8 << 20;

void lock_cell(std::uint64_t more_bytes) {
  std::uint64_t data_pages = 0;
  std::ifstream sizes("/proc/self/statm");
  for (int i = 0; i < 6; ++i) sizes >> data_pages;
  sizes.close();
  const rlim_t bytes = data_pages * ::getpagesize() + more_bytes;
  const rlimit memory{bytes, bytes}, no_core{};
  std::vector<sock_filter> filter{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
                                  BPF_JUMP(BPF_JMP | BPF_JEQ, own_architecture, 1, 0),
                                  BPF_STMT(BPF_RET, SECCOMP_RET_KILL_PROCESS),
                                  BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  std::vector<std::uint32_t> calls{
      SYS_read,           SYS_write,        SYS_mmap,        SYS_munmap,    SYS_mremap,
      SYS_mprotect,       SYS_brk,          SYS_futex,       SYS_getrusage, SYS_rt_sigaction,
      SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_sigaltstack, SYS_exit_group};
#ifdef STARLING_SANITIZED
  // UndefinedBehaviorSanitizer writes an object to a pipe, to learn whether it can be read.
  calls.insert(calls.end(), {SYS_pipe2, SYS_close});
#endif
  for (const auto call : calls) {
    filter.insert(filter.end(),
                  {BPF_JUMP(BPF_JMP | BPF_JEQ, call, 0, 1), BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)});
  }
  filter.push_back(BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | EPERM));
  const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
  if (::setrlimit(RLIMIT_DATA, &memory) != 0 || ::setrlimit(RLIMIT_CORE, &no_core) != 0 ||
      ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
      ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, &program) != 0) {
    throw task_outcome{task_status::failed, "this worker's kernel offers no seccomp"};
  }
}

/// Batch systems often limit the address space (`ulimit -v`).
bool has_room_for_guard_pages() {
  constexpr std::uint64_t bytes = guarded_bytes + (std::uint64_t{1} << 30U);
  void* const range = ::mmap(nullptr, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return range != MAP_FAILED && ::munmap(range, bytes) == 0;
}

std::string c_source_of(const std::string& module) {
  const std::string checks = has_room_for_guard_pages() ? "0" : "1";
  return "#define CHECK_BOUNDS " + checks + '\n' + translated_to_c(module);
}

template <class Function>
Function* library_function(void* library, const char* name) {
  void* const function = ::dlsym(library, name);
  if (function == nullptr) throw task_outcome{task_status::failed, ::dlerror()};
  return reinterpret_cast<Function*>(function);
}

/// Loads what was compiled from compiled_task.c.
task_engine loaded_engine(const char* path, std::uint64_t memory_mb) {
  // Batch systems often lift the limit of the stack, and endless recursion would take all memory.
  if (rlimit stack{}; ::getrlimit(RLIMIT_STACK, &stack) == 0) {
    stack.rlim_cur = std::min(stack.rlim_cur, compiled_stack_bytes_max);
    ::setrlimit(RLIMIT_STACK, &stack);
  }
  void* const library = ::dlopen(path, RTLD_NOW);
  if (library == nullptr) throw task_outcome{task_status::failed, ::dlerror()};
  const auto reserve =
      library_function<bool(std::uint64_t, std::uint64_t)>(library, "reserve_task_memory");
  if (!reserve(memory_mb << 20U, guarded_bytes))
    throw task_outcome{task_status::failed, "`memory_mb` exceeds the address space (ulimit -v)"};
  const auto run =
      library_function<module_end(const char*, std::uint32_t, std::uint32_t, std::int64_t)>(
          library, "run_task");
  return {[run](std::string_view input, std::uint32_t placement, std::int64_t fuel) {
            return run(input.data(), static_cast<std::uint32_t>(input.size()), placement, fuel);
          },
          library_function<void()>(library, "release_task")};
}

task_outcome with_own_peak(std::string output) {
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  return {task_status::ok, std::move(output), 0, static_cast<std::uint64_t>(used.ru_maxrss) << 10U};
}

task_outcome however_it_ends(const std::function<task_outcome()>& work) try {
  return work();
} catch (const task_outcome& ended) {
  return ended;
} catch (const std::bad_alloc&) {
  return {task_status::out_of_memory, "it needs more than `memory_mb`"};
} catch (const std::exception& e) {
  return {task_status::trapped, e.what()};
}

}  // namespace

void be_cell(std::span<char*, 4> words, const native_tasks& own) {
  const std::string kind = words[0];
  const module_form form{words[3], words[2] == std::string("sum"),
                         static_cast<std::uint32_t>(std::stoul(words[1]))};
  std::FILE* const answers = ::fdopen(::dup2(STDOUT_FILENO, 3), "w");
  ::dup2(::dup2(::open("/dev/null", O_WRONLY), STDOUT_FILENO), STDERR_FILENO);  // a task may print
  ::closefrom(4);
  // Or each small instance gives its pages back and faults them in again: most of its time.
  if (kind == "interpreter") {
    ::mallopt(M_MMAP_THRESHOLD, 4 << 20);
    ::mallopt(M_TRIM_THRESHOLD, 8 << 20);
  }
  task_engine engine;
  const auto locked = however_it_ends([&] {
    if (kind == "compiled") engine = loaded_engine(words[3], form.memory_mb);
    // A module keeps its limit by itself.
    lock_cell((form.memory_mb + (kind == "native" ? 0 : engine_mb_max)) << 20U);
    return task_outcome();
  });
  for (cell_head head; std::fread(&head, sizeof head, 1, stdin) == 1;) {
    const auto outcome = however_it_ends([&]() -> task_outcome {
      std::string input(head.bytes, '\0');
      if (std::fread(input.data(), 1, input.size(), stdin) != input.size()) ::_exit(1);
      if (locked.status != task_status::ok) return {locked.status, locked.output};
      if (kind == "native") return with_own_peak(own.at(form.entry)(input));
      if (kind == "translator") return {task_status::ok, c_source_of(input)};
      if (engine.run) return run_module(engine.run, form, input, head.instructions);
      input = metered(input, form);
      engine = interpreted(input);
      return {task_status::ok, std::move(input)};
    });
    head = {outcome.output.size(), outcome.instructions, outcome.peak_memory_bytes,
            static_cast<std::uint64_t>(outcome.status)};
    std::fwrite(&head, sizeof head, 1, answers);
    std::fwrite(outcome.output.data(), 1, outcome.output.size(), answers);
    std::fflush(answers);
    if (engine.release) engine.release();
  }
  ::_exit(0);
}

}  // namespace starling::actors
