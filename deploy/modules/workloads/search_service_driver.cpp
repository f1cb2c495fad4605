// A shared search's part in a run: its workers, and the log that makes each evaluation durable.

#include <algorithm>

#include <cstring>
#include <filesystem>
#include <utility>

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/system/durable_write_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "actors/system/private_file_driver.hpp"
#include "actors/workloads/search/program_objective_driver.hpp"
#include "actors/workloads/search/running_search_driver.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/library/service/registry.hpp"
#include "deploy/library/state/checkpoint_store_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/modules/workloads/journal_log.hpp"
#include "deploy/report/run_directory.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/types/blake3.hpp"
#include "optimizers/core/machine/cores_driver.hpp"
#include "optimizers/search/shared/journal_bytes.hpp"

namespace starling::deploy {

namespace {

constexpr const char* log_key_note = "journal key";

std::filesystem::path log_beside(const std::filesystem::path& checkpoint, const std::string& key) {
  const auto hash = messages::blake3(std::as_bytes(std::span(key)));
  return checkpoint.string() + ".journal-" + messages::to_hex(hash).substr(0, 8);
}

/// In one process there are as many as were asked for as threads, or as nodes, or else as cores.
std::size_t workers_of_search(const swarm_options& o, const run_wishes& wishes) {
  const bool names_nodes = !o.hosts.list.empty() || o.adversaries.count > 0 ||
                           !o.adversaries.nodes.empty() || !o.faults.crashes.empty() ||
                           o.faults.slow > 0 || !o.emulate.partitions.empty();
  if (names_nodes || wishes.virtual_time) return o.nodes;
  if (wishes.threads > 0) return wishes.threads;
  const bool is_stated = o.nodes != swarm_options().nodes ||
                         std::ranges::count(o.defaults.stated_keys, "swarm.nodes") > 0;
  return is_stated ? o.nodes : optimizers::usable_cores();
}

void require_program(const swarm_options& o, const run_wishes& wishes) {
  const auto* program = std::get_if<objective::process>(&o.objective);
  const auto is_idle_here = [&](const host_options& host) {
    return wishes.host && host.name == wishes.host->name && host.nodes == 0;
  };
  if (program == nullptr || std::ranges::any_of(o.hosts.list, is_idle_here)) return;
  if (const auto why = actors::why_not_runnable(program->command.front()); !why.empty())
    throw invalid_swarm("objective.command", why);
}

class search_service final : public run_service {
 public:
  search_service(run_state& state, actors::plug_ins& own, const checkpoint_store& checkpoints)
      : state_(state), checkpoints_(checkpoints) {
    if (own.resumed) own.resumed = with_log(*own.resumed);
    auto options = state.options;
    options.nodes = workers_of_search(options, state.wishes);
    state.ready = actors::prepare(std::move(options), own);
    require_program(state.options, state.wishes);
    search_ = std::static_pointer_cast<actors::running_search>(state.ready.run.search);
    if (state.wishes.host) {
      const auto salt = fresh_salt();
      std::memcpy(&search_->process_number, salt.bytes().data(), sizeof(std::uint64_t));
    }
    search_->on_news = [&wishes = state.wishes](const std::string& text, run_cause cause) {
      wishes.tell(run_news::kind::problem, text, {cause});
    };
  }

  void start(actors::run_settings& /*settings*/) override {
    auto& run = state_.ready.run;
    const auto earlier = search_->saved_journal().size();
    if (run.root_elsewhere() && earlier > 0) {
      throw invalid_swarm("hosts.list",
                          "the checkpoint of this host has the search's journal, and another host "
                          "is the coordinator now\nhint: give this one role: coordinator");
    }
    if (run.root_elsewhere()) return;
    if (earlier > 0)
      tell(run_news::kind::remark, "the journal has " + std::to_string(earlier) + " evaluations");
    if (checkpoints_.writes()) {
      begin_log(run);
    } else if (std::holds_alternative<objective::process>(run.options.objective)) {
      tell(run_news::kind::remark,
           "without checkpoints, this search cannot be resumed; see checkpoint.path");
    }
  }

  void checkpoint_tried(bool written) override { is_checkpoint_written_ = written; }

  void after_run(const run_result& /*result*/) override {
    if (log_.open()) ::flock(log_.number(), LOCK_UN);  // a forked child may share it
    log_.close();
    std::error_code missing;
    if (!log_path_.empty() && is_checkpoint_written_ && search_->is_saved())
      std::filesystem::remove(log_path_, missing);
  }

 private:
  void tell(run_news::kind what, const std::string& text, run_cause cause = {}) const {
    state_.wishes.tell(what, text, {cause});
  }

  std::shared_ptr<const actors::checkpoint> with_log(actors::checkpoint saved) {
    const auto digits = saved.note(log_key_note);
    std::array<std::byte, 32> key{};
    if (saved.memories.size() == 1 && messages::from_hex(digits, key)) {
      earlier_log_ = log_beside(state_.wishes.resume.value(), digits);
      const actors::descriptor file(::open(earlier_log_.c_str(), O_RDONLY | O_CLOEXEC));
      if (file.open() && ::flock(file.number(), LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK)
        throw invalid_swarm("checkpoint.path", "another process is running the search of " +
                                                   state_.wishes.resume.value().string());
      std::error_code missing;
      const auto log = exists(earlier_log_, missing) ? read_whole(earlier_log_) : std::string();
      if (!log) throw invalid_swarm("--resume", log.error());
      if (!extend_from_log(saved.memories[0], *log, messages::file_key(key))) {
        tell(run_news::kind::warning,
             earlier_log_.string() + " is damaged; the evaluations after the damage are repeated",
             run_cause::began_again);
      }
    }
    return std::make_shared<const actors::checkpoint>(std::move(saved));
  }

  /// The checkpoint holds the key of its log, so the log is sealed if the checkpoint is.
  void begin_log(actors::plan& run) {
    const auto& path = run.options.checkpoint.path;
    const auto digits = run.checkpoint_notes[log_key_note] = messages::to_hex(key_.bytes());
    actors::checkpoint first{{std::max<std::uint64_t>(run.rounds_before(), 1)}, {}};
    first.host = actors::host_name(run);
    first.notes = run.checkpoint_notes;
    if (run.resumed) first.notes.insert(run.resumed->notes.begin(), run.resumed->notes.end());
    search_->save(first);
    logged_bytes_ = first.memories.front().size();
    if (const auto why = checkpoints_.write(first); !why.empty())
      throw invalid_swarm("checkpoint.path", why);
    std::error_code missing;
    if (!is_regular_file(path, missing)) return;
    if (!earlier_log_.empty() && equivalent(path, *state_.wishes.resume, missing))
      std::filesystem::remove(earlier_log_, missing);
    log_path_ = log_beside(path, digits);
    actors::make_private_file(log_path_);
    log_ = actors::descriptor(::open(log_path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    if (!log_.open())
      throw invalid_swarm("checkpoint.path", actors::why(log_path_, "cannot be made"));
    ::flock(log_.number(), LOCK_EX | LOCK_NB);  // a file system may have no locks
    actors::flush_directory(log_path_.parent_path());
    search_->on_entries = [this](actors::running_search::entries added) { append(added); };
  }

  /// A kill loses nothing that was written. Waiting for the disk is kept for work that is worth it.
  void append(actors::running_search::entries added) {
    constexpr double unflushed_seconds_max = 0.1;
    const auto bytes = optimizers::journal_bytes(added);
    unwritten_ += journal_log_record(logged_bytes_, bytes, key_, fresh_salt());
    logged_bytes_ += bytes.size();
    for (const auto& entry : added) unflushed_seconds_ += entry->result.seconds.value();
    const bool flushes = unflushed_seconds_ >= unflushed_seconds_max;
    if (::lseek(log_.number(), written_, SEEK_SET) < 0 ||
        !actors::write_fully(log_.number(), unwritten_) ||
        (flushes && !actors::flush_file(log_.number()))) {
      if (!std::exchange(has_failed_, true)) {
        tell(run_news::kind::problem,
             actors::why(log_path_, "cannot be written") + "; the search goes on, and tries again",
             run_cause::write_failed);
      }
      return;
    }
    written_ += static_cast<off_t>(std::exchange(unwritten_, {}).size());
    if (flushes) unflushed_seconds_ = 0;
    has_failed_ = false;
  }

  run_state& state_;
  const checkpoint_store& checkpoints_;
  std::shared_ptr<actors::running_search> search_;
  messages::file_key key_ = fresh_file_key();
  std::filesystem::path earlier_log_, log_path_;
  actors::descriptor log_;
  off_t written_ = 0;               ///< Of the file.
  std::uint64_t logged_bytes_ = 0;  ///< Of the journal.
  std::string unwritten_;
  double unflushed_seconds_ = 0;
  bool has_failed_ = false;
  bool is_checkpoint_written_ = false;
};

}  // namespace

void register_search(registry& into) {
  into.prepare_search = [](run_state& state, actors::plug_ins& own,
                           const checkpoint_store& checkpoints) -> std::unique_ptr<run_service> {
    return std::make_unique<search_service>(state, own, checkpoints);
  };
}

}  // namespace starling::deploy
