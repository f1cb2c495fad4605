#include "deploy/cli/process/end_signals.hpp"

#include <cerrno>
#include <csignal>
#include <cstdint>
#include <ctime>
#include <string_view>

#include <unistd.h>

#include "deploy/cli/flags/commands.hpp"

namespace starling::deploy {

namespace {

constexpr std::int64_t one_wish_ms = 1000;

enum class stop_kind { none, final, until_restart };

std::atomic<bool> asked{false};
std::atomic<stop_kind> first_stop{stop_kind::none};
std::atomic<bool> working{false};
std::atomic<bool> stop_succeeds{false};
std::atomic<std::int64_t> first_asked_ms{0};
static_assert(std::atomic<bool>::is_always_lock_free);  // as a signal handler needs it
static_assert(std::atomic<stop_kind>::is_always_lock_free);
static_assert(std::atomic<std::int64_t>::is_always_lock_free);

std::int64_t now_ms() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return static_cast<std::int64_t>(now.tv_sec) * 1000 + now.tv_nsec / 1'000'000;
}

/// The kind is stored first, so that whoever sees the request also sees its kind.
void request_stop(stop_kind kind) {
  auto none = stop_kind::none;
  first_stop.compare_exchange_strong(none, kind);
  asked.store(true);
}

extern "C" void on_end_signal(int signal) {
  if (signal == SIGXCPU) stop_succeeds.store(false);  // nobody has asked for that
  if (!working.load()) {
    constexpr std::string_view said = "starling: interrupted before the first round\n";
    static_cast<void>(!write(STDERR_FILENO, said.data(), said.size()));
    _exit(stop_succeeds.load() ? exit_success : exit_failed);  // there is nothing to write yet
  }
  request_stop(signal == SIGINT || signal == SIGHUP ? stop_kind::final : stop_kind::until_restart);
  // These are advance warnings: SIGTERM follows them, and SIGXCPU comes each second from now on.
  if (signal == SIGUSR1 || signal == SIGUSR2 || signal == SIGXCPU) return;
  std::int64_t first = 0;
  const auto now = now_ms();
  if (first_asked_ms.compare_exchange_strong(first, now)) return;
  if (now - first < one_wish_ms) return;
  if (getpid() == 1) _exit(128 + signal);  // in a container, where signals end nobody by themselves
  // The bar is there without a line end: the shell's prompt begins a line of its own.
  if (isatty(STDERR_FILENO) == 1) static_cast<void>(!write(STDERR_FILENO, "\n", 1));
  std::signal(signal, SIG_DFL);
  raise(signal);  // ends the process as soon as this returns
}

}  // namespace

void heed_end_signals() {
  outlive_readers();
  for (const int signal : {SIGINT, SIGTERM, SIGUSR1, SIGUSR2, SIGXCPU})
    std::signal(signal, on_end_signal);
  if (!outlives_terminal()) std::signal(SIGHUP, on_end_signal);
}

void count_stop_as_success() {
  stop_succeeds.store(true);
}

bool stopped_successfully() {
  return asked.load() && stop_succeeds.load();
}

void work_has_begun() {
  working.store(true);
}

void ask_to_end() {
  request_stop(stop_kind::final);
}

bool expects_restart() {
  return first_stop.load() == stop_kind::until_restart;
}

const std::atomic<bool>& asked_to_end() {
  return asked;
}

void outlive_readers() {
  for (const int signal : {SIGPIPE, SIGXFSZ}) std::signal(signal, SIG_IGN);
}

bool outlives_terminal() {
  struct sigaction found {};
  return sigaction(SIGHUP, nullptr, &found) == 0 && found.sa_handler == SIG_IGN;
}

}  // namespace starling::deploy
