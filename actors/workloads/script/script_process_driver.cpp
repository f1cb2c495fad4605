#include "actors/workloads/script/script_process_driver.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <set>
#include <utility>

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "actors/core/reports/run_event.hpp"
#include "actors/system/process_memory_driver.hpp"

namespace starling::actors {

namespace {

/// A site sets this variable. An abstract address does not reach into its sandbox.
nlohmann::json site_sandbox() {
  const char* given = std::getenv("_STARLING_SANDBOX");
  return nlohmann::json::parse(given != nullptr ? given : "{}");
}

std::string interpreter_of(const script_options& how) {
  const char* installed = std::getenv("STARLING_INTERPRETER");
  return !how.python.empty() ? how.python : installed != nullptr ? installed : "python3";
}

/// Whether srun, mpirun or torchrun has set this variable to tell a process its rank. It would make
/// a training library take the hosts for its own ranks.
bool is_rank_variable(std::string_view name) {
  static const std::set<std::string_view> names{"SLURM_NTASKS",
                                                "SLURM_NPROCS",
                                                "SLURM_NTASKS_PER_NODE",
                                                "SLURM_TASKS_PER_NODE",
                                                "SLURM_PROCID",
                                                "SLURM_LOCALID",
                                                "SLURM_NODEID",
                                                "SLURM_GTIDS",
                                                "SLURM_NNODES",
                                                "SLURM_NODELIST",
                                                "SLURM_JOB_NUM_NODES",
                                                "SLURM_STEP_NUM_TASKS",
                                                "RANK",
                                                "LOCAL_RANK",
                                                "GROUP_RANK",
                                                "NODE_RANK",
                                                "WORLD_SIZE",
                                                "MASTER_ADDR",
                                                "MASTER_PORT",
                                                "LOCAL_WORLD_SIZE"};
  constexpr std::array families{"OMPI_COMM_WORLD_", "MV2_COMM_WORLD_", "MPI_LOCAL", "PMI_", "PMIX_",
                                "JSM_NAMESPACE_",   "TORCHELASTIC_"};
  return names.contains(name) ||
         std::ranges::any_of(families, [name](const char* one) { return name.starts_with(one); });
}

/// The options of env(1) that remove those.
std::vector<std::string> without_rank_variables() {
  std::vector<std::string> options;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string name(*entry, std::strcspn(*entry, "="));
    if (is_rank_variable(name)) options.insert(options.end(), {"-u", name});
  }
  return options;
}

}  // namespace

std::string listen_for_script(descriptor& listener) {
  static std::atomic<unsigned> sockets = 0;
  const auto folder = site_sandbox().value("sockets", "");
  const auto file = folder.empty() ? "" : folder + '/' + std::to_string(++sockets);
  listener = descriptor(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const auto length =
      sizeof address.sun_family + file.copy(address.sun_path, sizeof address.sun_path - 1);
  auto* const generic = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  if (::bind(listener.number(), generic, static_cast<socklen_t>(length)) != 0 ||
      ::listen(listener.number(), 8) != 0 || ::getsockname(listener.number(), generic, &size) != 0)
    throw std::runtime_error(std::string("no socket for a script: ") + std::strerror(errno));
  if (!file.empty()) return file;
  return {address.sun_path + 1, size - offsetof(sockaddr_un, sun_path) - 1};
}

void script_group::fail(const script_failure& why) {
  const std::scoped_lock lock(mutex_);
  if (!failure_) failure_ = why;
  cancelled_ = true;
}

void script_group::claim(const std::string& script, const std::string& key,
                         const std::string& text) {
  constexpr std::size_t claims_max = 65'536;
  constexpr std::size_t key_max = 4'096;
  {
    const std::scoped_lock lock(mutex_);
    if (claims_.size() == claims_max || key.size() > key_max ||
        claims_.try_emplace(key, script).first->second == script)
      return;
  }
  on_warning(text);
}

bool script_group::is_cancelled() const {
  const auto* flag = interrupt.load();
  return cancelled_ || (flag != nullptr && *flag);
}

std::optional<script_failure> script_group::failure() const {
  const std::scoped_lock lock(mutex_);
  return failure_;
}

script_process::script_process(const script_options& how, nlohmann::json place, std::size_t threads,
                               std::shared_ptr<script_group> group)
    : name_((how.module.empty() ? how.file.filename().string() : how.module) + " of node " +
            place.at("number").dump()),
      python_(interpreter_of(how)),
      group_(std::move(group)),
      ranks_(how.ranks) {
  constexpr std::size_t line_max = 16 << 20;  // a layout names every tensor
  place["socket"] = listen_for_script(listener_);
  std::vector<std::string> words{
      "env",
      "_STARLING_NODE=" + place.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace),
      "OMP_NUM_THREADS=" + std::to_string(threads), "PYTHONUNBUFFERED=1", python_};
  if (place.contains("gpus")) words.insert(words.begin() + 1, place.at("gpus").get<std::string>());
  const auto removed = without_rank_variables();
  words.insert(words.begin() + 1, removed.begin(), removed.end());
  if (how.ranks > 1) {
    words.insert(words.end(),
                 {"-m", "torch.distributed.run", "--standalone", "--local-addr=127.0.0.1",
                  "--nproc-per-node=" + std::to_string(how.ranks)});
  }
  words.insert(words.end(), {"-m", "starling._script"});
  const auto isolation = site_sandbox().value("command", std::vector<std::string>());
  words.insert(words.begin(), isolation.begin(), isolation.end());
  link_.emplace(words, process_link::options{name_, how.answer_within, line_max,
                                             [all = group_] { return all->is_cancelled(); }});
}

script_process::~script_process() {
  kill();
}

void script_process::kill() {
  const std::scoped_lock lock(mutex_);
  if (std::exchange(is_killed_, true)) return;  // the number may belong to another process by now
  // Ranks have process groups of their own, which each ends when its stdin does.
  link_->program().end_input();
  link_->program().kill_group();
  if (first_rank_ > 0) ::kill(-first_rank_, SIGKILL);
  link_->read_log(std::chrono::seconds(2));  // it ends with the last process
}

script_process::answer script_process::ask(const nlohmann::json& question,
                                           std::span<const std::byte> payload,
                                           optimizers::private_steps* steps) try {
  return try_to_ask(question, payload, steps);
} catch (const script_crash& crash) {
  give_up(crash);
}

script_process::answer script_process::try_to_ask(const nlohmann::json& question,
                                                  std::span<const std::byte> payload,
                                                  optimizers::private_steps* steps) {
  return converse(question, payload, steps);
}

void script_process::ask_ahead(const nlohmann::json& question,
                               std::span<const std::byte> payload) try {
  converse(question, payload, std::nullopt);
} catch (const script_crash& crash) {
  give_up(crash);
}

std::uint64_t script_process::peak_bytes() const {
  const auto first = std::to_string(first_rank_.load());
  std::uint64_t all = 0;
  for (const auto& rank :
       ranks_ > 1 ? children_of_process(parent_of_process(first)) : std::vector{first})
    all += peak_resident_bytes(rank);
  return all;
}

script_process::answer script_process::converse(const nlohmann::json& question,
                                                std::span<const std::byte> payload,
                                                std::optional<optimizers::private_steps*> steps) {
  const std::scoped_lock lock(mutex_);
  if (failure_) throw script_failure(*failure_);
  if (group_->is_cancelled()) throw no_answer(no_answer::reason::cancelled, "the run has ended");
  try {
    try {
      if (first_rank_ == 0) first_rank_ = link_->accept(listener_);
      listener_.close();
      if (!std::exchange(has_asked_ahead_, !steps)) link_->send(question, payload);
      return steps ? await_answer(*steps) : answer();
    } catch (const no_answer& silence) {
      if (silence.why == no_answer::reason::cancelled) throw;
      throw_failure(silence);
    }
  } catch (const no_answer&) {
    throw;
  } catch (const script_crash&) {
    rule_out_stop();
    throw;
  } catch (const script_failure& why) {
    rule_out_stop();
    fail(why);
  } catch (const std::exception& error) {
    fail({{run_cause::code_failed}, error.what()});
  }
}

script_process::answer script_process::await_answer(optimizers::private_steps* steps) {
  for (;;) {
    answer got{link_->receive(), {}, {}};
    const auto& said = got.said;
    got.parameters = link_->parameters_after(said);
    if (said.contains("bytes")) got.bytes = link_->bytes_after(said);
    const auto what = said.value("do", "");
    if (what.empty()) return got;
    if (what == "fail") {
      std::cerr << link_->read_log({}) << std::flush;
      const script_failure why(
          {run_cause_named(said.value("cause", "")), said.value("subject", "")},
          name_ + ' ' + said.value("text", ""));
      if (said.value("crashed", false)) throw script_crash(why, name_ + " has crashed");
      throw script_failure(why);
    }
    if (what == "warn") {
      group_->on_warning(said.value("text", ""));
    } else if (what == "claim") {
      group_->claim(name_, said.value("key", ""), said.value("text", ""));
    } else if (steps != nullptr && (what == "sample" || what == "add_noise")) {
      serve_private_step(got, *steps);
    } else if (what != "wait") {
      link_->refuse("an answer");
    }
  }
}

void script_process::serve_private_step(const answer& request, optimizers::private_steps& steps) {
  if (request.said.at("do") == "add_noise") {
    auto sum = request.parameters;
    if (sum.empty() || sum.size() > steps.dimension()) link_->refuse("a sum of clipped gradients");
    steps.finish(sum.mutate());
    return link_->send({{"parameters", sum.size()}}, sum.bytes());
  }
  std::vector<std::uint32_t> positions;
  if (!steps.begin(request.said.at("rows").get<std::uint32_t>(), positions))
    return link_->send(nlohmann::json::object());
  std::array<std::uint64_t, 1> seed{};
  steps.draw_seeds(seed);
  link_->send({{"positions", positions}, {"seed", seed[0]}});
}

void script_process::throw_failure(const no_answer& silence) {
  using namespace std::chrono_literals;
  std::cerr << link_->read_log(0ms) << std::flush;
  if (silence.why == no_answer::reason::timed_out) {
    if (first_rank_ > 0) ::kill(first_rank_, SIGRTMAX);  // it prints its stack
    throw script_failure{{run_cause::code_failed},
                         name_ +
                             " has neither answered nor taken an optimizer step within "
                             "script.answer_within:\n" +
                             link_->read_log(500ms)};
  }
  if (first_rank_ == 0) {
    throw script_failure{
        {run_cause::missing_module},
        name_ + " could not be started with " + python_ +
            "; the reason is printed above\nhint: install the package starling for it, or name "
            "another interpreter in script.python"};
  }
  for (int tries = 0; tries < 40 && !link_->program().ended(); ++tries)
    std::cerr << link_->read_log(50ms) << std::flush;
  const auto status = link_->program().ended();
  const bool was_killed = status == 128 + SIGKILL;
  const std::string how = was_killed ? ": it was killed, perhaps for lack of memory"
                          : status   ? ", with exit status " + std::to_string(*status)
                                     : "";
  throw script_crash({{run_cause::code_failed}, name_ + " has ended before the run" + how},
                     name_ + " has crashed" + how);
}

void script_process::rule_out_stop() {
  if (group_->interrupt != nullptr &&
      await_stop([this] { return group_->is_cancelled(); }, link_->program().ended()))
    throw no_answer(no_answer::reason::cancelled, "the run has ended");
}

void script_process::give_up(const script_crash& crash) {
  const std::scoped_lock lock(mutex_);
  fail(crash);
}

void script_process::await_exit() {
  using namespace std::chrono_literals;
  const std::scoped_lock lock(mutex_);
  const auto end = std::chrono::steady_clock::now() + 1min;
  while (!failure_ && !group_->is_cancelled() && std::chrono::steady_clock::now() < end &&
         !link_->program().ended())
    std::cerr << link_->read_log(20ms) << std::flush;
  std::cerr << link_->read_log(0ms) << std::flush;
}

void script_process::refuse(const std::string& expected) {
  const std::scoped_lock lock(mutex_);
  fail({{run_cause::code_failed}, name_ + " has answered something else than " + expected});
}

void script_process::fail(const script_failure& why) {
  failure_ = why;
  group_->fail(why);
  throw script_failure(why);
}

}  // namespace starling::actors
