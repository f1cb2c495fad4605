#include "deploy/cli/process/own_process.hpp"

#include <cblas.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <iostream>
#include <new>
#include <string_view>
#include <system_error>

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include "optimizers/core/machine/cores_driver.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::deploy {

namespace {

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
  // Linux names a process after the path that was executed: "exe" would tell nobody what it is.
  std::error_code unknown;
  const auto self = std::filesystem::read_symlink("/proc/self/exe", unknown);
  if (!unknown) execv(self.c_str(), arguments);
  execv("/proc/self/exe", arguments);  // the file has another name by now
}

void restart_without_blas_threads_if_limited(char** arguments) {
  constexpr const char* variable = "OPENBLAS_NUM_THREADS";
  constexpr const char* saved = "OPENBLAS_NUM_THREADS_BEFORE_RESTART";
  const auto is_limited = [](auto resource) {
    rlimit limit{};
    return getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
  };
  if (std::getenv(saved) == nullptr && openblas_get_num_threads() > 1 &&
      (is_limited(RLIMIT_AS) || is_limited(RLIMIT_DATA))) {
    const char* given = std::getenv(variable);
    setenv(saved, given != nullptr ? given : "", 1);
    setenv(variable, "1", 1);
    start_again(arguments);
  }
  if (const char* given = std::getenv(saved)) {
    *given == '\0' ? unsetenv(variable) : setenv(variable, given, 1);
    unsetenv(saved);
  }
}

std::size_t threads_to_use(std::size_t asked) {
  const std::size_t wanted = asked > 0 ? asked : optimizers::usable_cores();
  return std::min(wanted, blas_callers_max());
}

}  // namespace starling::deploy
