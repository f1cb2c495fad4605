#include "actors/system/child_driver.hpp"

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <thread>
#include <utility>

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace starling::actors {
namespace {

struct pipe_ends {
  descriptor reading;
  descriptor writing;
};

std::optional<pipe_ends> make_pipe() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return std::nullopt;
  return pipe_ends{descriptor(ends[0]), descriptor(ends[1])};
}

void never_wait(const descriptor& one) {
  ::fcntl(one.number(), F_SETFL, ::fcntl(one.number(), F_GETFL) | O_NONBLOCK);
}

int status_of(int waited) {
  constexpr int of_signals = 128;
  return WIFSIGNALED(waited) ? of_signals + WTERMSIG(waited) : WEXITSTATUS(waited);
}

/// Everything the new process needs, prepared in advance because it must not allocate.
struct launch {
  std::vector<char*> arguments;
  std::vector<int> streams;  ///< Become stdin, stdout, stderr and perhaps descriptor 3.
  child::lifetime bound;
  pid_t parent = ::getpid();
  volatile int error = 0;  ///< Set by the new process if it cannot execute the program.
};

/// Removes the parent's handlers before it unblocks signals: they would run on the parent's memory.
void reset_signals() {
  for (int signal = 1; signal < NSIG; ++signal) {
    struct sigaction old {};
    ::sigaction(signal, nullptr, &old);
    const bool ends =
        signal == SIGPIPE || signal == SIGINT || signal == SIGTERM || signal == SIGHUP;
    if (ends || old.sa_handler != SIG_IGN) ::signal(signal, SIG_DFL);
  }
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

/// Runs between vfork and exec, so it makes only system calls. Returns errno if one fails.
int execute(const launch& plan) {
  if (::setpgid(0, 0) != 0) return errno;
  if (plan.bound == child::lifetime::starting_thread) {
    if (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0) return errno;
    if (::getppid() != plan.parent) return ESRCH;  // The parent was killed before prctl.
  }
  int target = STDIN_FILENO;
  for (const int stream : plan.streams) {
    // dup2 keeps close-on-exec if both descriptors are the same.
    if (::dup2(stream, target) < 0 || ::fcntl(target, F_SETFD, 0) != 0) return errno;
    ++target;
  }
  reset_signals();
  // execvp would hand a file that is not a program to the shell, so it is used only to search.
  const auto exec = std::strchr(plan.arguments[0], '/') != nullptr ? ::execv : ::execvp;
  exec(plan.arguments[0], plan.arguments.data());
  return errno;
}

/// Returns the process, or -1 with `plan.error` set. posix_spawn cannot set a death signal, and
/// fork would copy the page tables and make OpenBLAS stop its threads.
pid_t spawn(launch& plan) {
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  // NOLINTBEGIN(clang-analyzer-security.insecureAPI.vfork,clang-analyzer-unix.Vfork)
  const pid_t process = ::vfork();
  if (process == 0) {
    plan.error = execute(plan);
    ::_exit(127);
  }
  // NOLINTEND(clang-analyzer-security.insecureAPI.vfork,clang-analyzer-unix.Vfork)
  if (process < 0) plan.error = errno;
  if (process > 0 && plan.error != 0) ::waitpid(process, nullptr, 0);
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return plan.error == 0 ? process : -1;
}

}  // namespace

messages::result<std::unique_ptr<child>, std::string> child::start(
    const std::vector<std::string>& words, lifetime bound, output read) {
  auto in = make_pipe();
  auto out = make_pipe();
  auto err = make_pipe();
  if (!in || !out || !err) {
    return messages::failure{words[0] + ": no pipe: " + std::strerror(errno)};
  }
  launch plan{{}, {in->reading.number(), out->writing.number(), err->writing.number()}, bound};
  if (read == output::descriptor_3)
    plan.streams.push_back(std::exchange(plan.streams[1], plan.streams[2]));
  for (const auto& word : words) plan.arguments.push_back(const_cast<char*>(word.c_str()));
  plan.arguments.push_back(nullptr);
  std::unique_ptr<child> made(new child);
  made->process_ = spawn(plan);
  if (made->process_ < 0) {
    return messages::failure{words[0] + ": cannot be started: " + std::strerror(plan.error)};
  }
  made->in_ = std::move(in->writing);
  made->out_ = std::move(out->reading);
  made->err_ = std::move(err->reading);
  for (const auto* one : {&made->in_, &made->out_, &made->err_}) never_wait(*one);
  return made;
}

child::~child() {
  in_.close();
  if (process_ < 0 || ended()) return;
  ::kill(process_, SIGTERM);
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  int waited = 0;
  while (::waitpid(process_, &waited, WNOHANG) == 0) {
    if (std::chrono::steady_clock::now() > deadline) kill_group();
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
}

void child::ask_to_end() {
  if (process_ > 0 && !ended()) ::kill(process_, SIGTERM);
}

void child::kill_group() {
  if (process_ > 0 && !status_) ::kill(-process_, SIGKILL);
}

void child::flush() {
  while (has_unsent()) {
    const auto written = ::write(in_.number(), unsent_.data() + sent_, unsent_.size() - sent_);
    if (written < 0 && errno == EINTR) continue;
    if (written < 0 && errno == EAGAIN) return;
    if (written < 0) return in_.close();  // it listens no more
    sent_ += static_cast<std::size_t>(written);
  }
  unsent_.clear();
  sent_ = 0;
}

std::string child::read_from(descriptor& from) {
  std::array<char, 65'536> text;
  if (!from.open()) return {};
  const auto got = ::read(from.number(), text.data(), text.size());
  const bool later = got < 0 && (errno == EAGAIN || errno == EINTR);
  if (got <= 0 && !later) from.close();
  return {text.data(), got > 0 ? static_cast<std::size_t>(got) : 0};
}

std::optional<int> child::ended() {
  int waited = 0;
  if (!status_ && ::waitpid(process_, &waited, WNOHANG) == process_) status_ = status_of(waited);
  return status_;
}

}  // namespace starling::actors
