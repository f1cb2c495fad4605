#include "actors/simulator/seed_process_driver.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <exception>
#include <span>
#include <string>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/system/descriptor_driver.hpp"

namespace starling::actors {

namespace {

using seed_function = std::function<seed_report(std::uint64_t)>;

/// The timeout counts these waits, not the clock, so a suspended simulator finds no hang.
constexpr std::chrono::milliseconds seed_poll_interval(50);

seed_report violation_report(std::uint64_t seed, invariant which, const std::string& detail) {
  seed_report report{seed};
  report.checks.check(which, false, [&] { return detail; });
  return report;
}

bool write_to_parent(int pipe, std::span<const std::byte> bytes) {
  while (!bytes.empty()) {
    const auto written = ::write(pipe, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) bytes = bytes.subspan(static_cast<std::size_t>(written));
  }
  return true;
}

/// Writes each report after its size.
[[noreturn]] void be_seed_process(int pipe, std::uint64_t first, std::uint64_t count,
                                  const seed_function& simulate) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  std::signal(SIGABRT, SIG_DFL);
  for (std::uint64_t seed = first; seed - first < count; ++seed) {
    seed_report report;
    try {
      report = simulate(seed);
    } catch (const std::exception& e) {
      report = violation_report(seed, invariant::no_crash, e.what());
    } catch (...) {
      report = violation_report(seed, invariant::no_crash, "an exception of unknown type");
    }
    archive out;
    out(report);
    const auto bytes = out.take();
    const std::size_t size = bytes.size();
    if (!write_to_parent(pipe, std::as_bytes(std::span(&size, 1)))) break;
    if (!write_to_parent(pipe, bytes)) break;
  }
  ::_exit(0);
}

/// A child that simulates seeds, and is killed when this ends.
class seed_process {
 public:
  enum class status : unsigned char { received, died, timed_out, stopped };

  seed_process(std::uint64_t first, std::uint64_t count, const seed_function& simulate) {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) fail();
    pipe_ = descriptor(ends[0]);
    const descriptor write_end(ends[1]);
    child_ = ::fork();
    if (child_ < 0) fail();
    if (child_ > 0) return;
    pipe_.close();
    be_seed_process(write_end.number(), first, count, simulate);
  }
  seed_process(const seed_process&) = delete;
  seed_process& operator=(const seed_process&) = delete;
  ~seed_process() { end(); }

  status receive(seed_report& report, const seed_range& range) {
    std::size_t size = 0;
    auto got = read(std::as_writable_bytes(std::span(&size, 1)), range);
    if (got != status::received) return got;
    std::vector<std::byte> bytes(size);
    got = read(bytes, range);
    if (got == status::received) archive{bytes}(report);
    return got;
  }

  /// Returns the status of `waitpid`.
  int end() {
    int how = 0;
    const pid_t child = std::exchange(child_, 0);
    if (child <= 0) return how;
    ::kill(child, SIGKILL);
    while (::waitpid(child, &how, 0) < 0 && errno == EINTR) continue;
    return how;
  }

 private:
  [[noreturn]] static void fail() {
    throw std::system_error(errno, std::generic_category(),
                            "cannot start a process to simulate in");
  }

  status read(std::span<std::byte> into, const seed_range& range) {
    for (std::chrono::milliseconds waited{}; !into.empty();) {
      pollfd readable{pipe_.number(), POLLIN, 0};
      const int ready = ::poll(&readable, 1, static_cast<int>(seed_poll_interval.count()));
      if (range.stop()) return status::stopped;
      if (ready == 0) waited += seed_poll_interval;
      if (ready == 0 && waited >= range.timeout) return status::timed_out;
      if (ready <= 0) continue;
      const auto got = ::read(pipe_.number(), into.data(), into.size());
      if (got == 0 || (got < 0 && errno != EINTR)) return status::died;
      if (got > 0) into = into.subspan(static_cast<std::size_t>(got));
    }
    return status::received;
  }

  descriptor pipe_;
  pid_t child_ = 0;
};

std::string cause_of_death(int how) {
  if (!WIFSIGNALED(how))
    return "the process exited with status " + std::to_string(WEXITSTATUS(how));
  return "the process was ended by signal " + std::to_string(WTERMSIG(how)) + " (" +
         ::strsignal(WTERMSIG(how)) + ")";
}

}  // namespace

void simulate_seeds(const seed_range& range, const seed_function& simulate,
                    const std::function<void(const seed_report&)>& on_report) {
  using status = seed_process::status;
  for (std::uint64_t done = 0; done < range.count;) {
    seed_process child(range.first + done, range.count - done, simulate);
    for (auto got = status::received; got == status::received && done < range.count; ++done) {
      const auto seed = range.first + done;
      seed_report report;
      got = child.receive(report, range);
      if (got == status::stopped) return;
      if (got == status::died) {
        report = violation_report(seed, invariant::no_crash, cause_of_death(child.end()));
      } else if (got == status::timed_out) {
        report =
            violation_report(seed, invariant::termination,
                             "no result after " + std::to_string(range.timeout.count()) + "ms");
      }
      on_report(report);
    }
  }
}

}  // namespace starling::actors
