#include "deploy/cli/process/own_process.hpp"

#include <cblas.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <climits>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <new>
#include <string>
#include <string_view>
#include <vector>

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "optimizers/core/machine/cores_driver.hpp"
#include "optimizers/core/machine/memory.hpp"

// OpenBLAS has this function since 0.3.28, which also maps its buffers while it is loaded.
[[gnu::weak]] void blas_maps_when_loaded() asm("openblas_set_threads_callback_function");

namespace starling::deploy {

namespace {

constexpr const char* threads_variable = "OPENBLAS_NUM_THREADS";
constexpr const char* saved_variable = "OPENBLAS_NUM_THREADS_BEFORE_RESTART";

bool is_memory_limited() {
  return std::ranges::any_of(std::array{RLIMIT_AS, RLIMIT_DATA}, [](auto resource) {
    rlimit limit{};
    return getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
  });
}

void start_again_with(char** arguments, char** environment) {
  // Linux names a process after the path that was executed: "exe" would tell nobody what it is.
  std::array<char, PATH_MAX> self{};
  if (readlink("/proc/self/exe", self.data(), self.size() - 1) > 0)
    execve(self.data(), arguments, environment);
  execve("/proc/self/exe", arguments, environment);  // the file has another name by now
}

void start_again_with_one_blas_thread(char** arguments, char** environment) {
  const auto prefix = std::string(threads_variable) + '=';
  auto one = prefix + '1';
  auto saved = std::string(saved_variable) + '=';
  std::vector<char*> changed;
  for (char** entry = environment; *entry != nullptr; ++entry) {
    const std::string_view line = *entry;
    if (line == one) return;
    if (line.starts_with(prefix)) {
      saved += line.substr(prefix.size());
    } else {
      changed.push_back(*entry);
    }
  }
  changed.insert(changed.end(), {one.data(), saved.data(), nullptr});
  start_again_with(arguments, changed.data());
}

/// OpenBLAS has two places to work in for each thread that it was built for.
std::size_t blas_callers_max() {
  constexpr std::string_view name = "MAX_THREADS=";
  const std::string_view built = openblas_get_config();
  std::size_t threads = 64;
  if (const auto at = built.find(name); at != built.npos) {
    std::from_chars(built.data() + at + name.size(), built.data() + built.size(), threads);
  }
  return std::max<std::size_t>(1, 2 * threads);
}

}  // namespace

void open_standard_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    // The lowest free number is this one: those below are open.
    if (fcntl(stream, F_GETFD) < 0) static_cast<void>(open("/dev/null", O_RDWR));
  }
}

void explain_uncaught_bad_alloc() {
  static const std::terminate_handler before = std::set_terminate([] {
    try {
      // A thread without room for its stack can end the process without a bad_alloc.
      constexpr std::size_t few_stacks = std::size_t{32} << 20U;
      void* volatile probe = ::operator new(few_stacks);
      ::operator delete(probe);
      if (const auto uncaught = std::current_exception()) std::rethrow_exception(uncaught);
    } catch (const std::bad_alloc&) {
      std::cerr << "starling: " << optimizers::out_of_memory_text();
      // Without any memory left, that text cannot name the limit.
      if (rlimit limit{}; getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY)
        std::cerr << "; ulimit -v is " << limit.rlim_cur / 1024;
      std::cerr << std::endl;
      _exit(EXIT_FAILURE);
    } catch (...) {
      before();
    }
    before();
  });
}

void start_again(char** arguments) {
  start_again_with(arguments, environ);
}

void restart_without_blas_threads_if_limited(char** arguments) {
  if (openblas_get_num_threads() > 1 && is_memory_limited())
    start_again_with_one_blas_thread(arguments, environ);
  if (const char* given = std::getenv(saved_variable)) {
    *given == '\0' ? unsetenv(threads_variable) : setenv(threads_variable, given, 1);
    unsetenv(saved_variable);
  }
}

void check_limits_before_blas_loads(int /*count*/, char** arguments, char** environment) {
  if (blas_maps_when_loaded == nullptr || !is_memory_limited()) return;
  start_again_with_one_blas_thread(arguments, environment);
  constexpr std::size_t bytes = std::size_t{132}
                                << 20U;  // one buffer, and what other libraries take
  void* probe = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (probe != MAP_FAILED) return void(munmap(probe, bytes));
  constexpr std::string_view text =
      "starling: OpenBLAS needs 132 MiB of memory to load, which ulimit -v or ulimit -d denies\n";
  [[maybe_unused]] const auto written = write(STDERR_FILENO, text.data(), text.size());
  _exit(EXIT_FAILURE);
}

std::size_t threads_to_use(std::size_t asked) {
  const std::size_t wanted = asked > 0 ? asked : optimizers::usable_cores();
  return std::min(wanted, blas_callers_max());
}

}  // namespace starling::deploy
