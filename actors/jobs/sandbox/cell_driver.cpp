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
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "actors/jobs/sandbox/wabt_driver.hpp"

namespace starling::actors {

namespace {

#ifdef __aarch64__
constexpr std::uint32_t own_architecture = AUDIT_ARCH_AARCH64;
#else
constexpr std::uint32_t own_architecture = AUDIT_ARCH_X86_64;
#endif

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
  for (const std::uint32_t call :
       {SYS_read, SYS_write, SYS_mmap, SYS_munmap, SYS_mremap, SYS_mprotect, SYS_brk, SYS_futex,
        SYS_getrusage, SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_sigaltstack,
        SYS_exit_group}) {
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

wasm_engine loaded_engine(const char* path) {
  void* const library = ::dlopen(path, RTLD_NOW);
  if (library == nullptr) throw task_outcome{task_status::failed, ::dlerror()};
  const auto run =
      reinterpret_cast<module_end (*)(const char*, std::uint32_t, std::uint32_t, std::int64_t)>(
          ::dlsym(library, "run_task"));
  return [run](std::string_view input, std::uint32_t length, std::int64_t fuel) {
    return run(input.data(), static_cast<std::uint32_t>(input.size()), length, fuel);
  };
}

task_outcome run_module(const wasm_engine& engine, bool sums, std::string_view input,
                        std::uint64_t fuel) {
  const auto end = engine(input, static_cast<std::uint32_t>(input.size() / (sums ? 4 : 1)),
                          static_cast<std::int64_t>(fuel));
  const auto as = [&](task_status status, std::string output) {
    return task_outcome{status, std::move(output), fuel - std::max<std::int64_t>(end.fuel, 0),
                        end.memory_bytes};
  };
  if (end.fuel < 0)
    return as(task_status::out_of_instructions, "it needs more than `instructions`");
  if (end.grown < 0) return as(task_status::out_of_memory, "it needs more than `memory_mb`");
  if (end.trap != nullptr) return as(task_status::trapped, end.trap);
  if (sums) return as(task_status::ok, {reinterpret_cast<const char*>(&end.value), 4});
  const std::uint64_t at = end.value >> 32U, size = end.value & 0xffffffffU;
  if (at + size > end.memory_bytes)
    return as(task_status::trapped, "its output lies outside of its memory");
  return as(task_status::ok, {end.memory + at, std::min(size, task_output_bytes_max + 1)});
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
  wasm_engine engine;
  const auto locked = however_it_ends([&] {
    if (kind == "compiled") engine = loaded_engine(words[3]);
    // A module keeps its limit by itself; an engine needs room to read it, and to let it grow.
    lock_cell(std::uint64_t{kind == "native" ? form.memory_mb : 3 * form.memory_mb + 2048} << 20U);
    return task_outcome();
  });
  for (cell_head head; std::fread(&head, sizeof head, 1, stdin) == 1;) {
    const auto outcome = however_it_ends([&]() -> task_outcome {
      std::string input(head.bytes, '\0');
      if (std::fread(input.data(), 1, input.size(), stdin) != input.size()) ::_exit(1);
      if (locked.status != task_status::ok) return {locked.status, locked.output};
      if (kind == "native") return with_own_peak(own.at(form.entry)(input));
      if (kind == "translator") return {task_status::ok, translated_to_c(input)};
      if (engine) return run_module(engine, form.sums, input, head.instructions);
      input = metered(input, form);
      engine = interpreted(input);
      return {task_status::ok, std::move(input)};
    });
    head = {outcome.output.size(), outcome.instructions, outcome.peak_memory_bytes,
            static_cast<std::uint64_t>(outcome.status)};
    std::fwrite(&head, sizeof head, 1, answers);
    std::fwrite(outcome.output.data(), 1, outcome.output.size(), answers);
    std::fflush(answers);
  }
  ::_exit(0);
}

}  // namespace starling::actors
