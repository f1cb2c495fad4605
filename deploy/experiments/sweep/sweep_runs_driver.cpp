#include "deploy/experiments/sweep/sweep_runs_driver.hpp"

#include <algorithm>
#include <memory>
#include <string_view>
#include <system_error>
#include <utility>

#include <poll.h>

#include "actors/system/child_driver.hpp"
#include "deploy/config/value.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling::deploy {

namespace {

constexpr int look_every_ms = 100;

struct job {
  sweep_run* run;
  std::unique_ptr<actors::child> process;
  std::string said{};
};

/// The last line that says something, without the program's name.
std::string last_words(std::string_view said) {
  while (said.ends_with('\n')) said.remove_suffix(1);
  said.remove_prefix(said.rfind('\n') + 1);  // npos + 1 is 0
  constexpr std::string_view own_name = "starling: ";
  if (said.starts_with(own_name)) said.remove_prefix(own_name.size());
  return std::string(said);
}

class workshop {
 public:
  workshop(sweep& s, const sweep_settings& settings) : sweep_(s), settings_(settings) {}

  void work() {
    while (!running_.empty() || (next_ < sweep_.runs.size() && !interrupted())) {
      while (running_.size() < settings_.jobs && next_ < sweep_.runs.size() && !interrupted()) {
        start(sweep_.runs[next_++]);
      }
      if (interrupted() && !std::exchange(told_, true)) {
        for (auto& one : running_) one.process->ask_to_end();
      }
      listen();
      std::erase_if(running_, [this](job& one) { return is_over(one); });
    }
  }

 private:
  [[nodiscard]] bool interrupted() const {
    return settings_.interrupt != nullptr && settings_.interrupt->load();
  }

  void start(sweep_run& run) {
    const auto folder = settings_.folder / run.folder;
    std::error_code ignored;
    std::filesystem::create_directories(folder, ignored);  // or the run says why not
    std::vector<std::string> words{settings_.program, "run"};
    words.insert(words.end(), settings_.words.begin(), settings_.words.end());
    for (const auto& one : settings_.own_files) {
      words.insert(words.end(), {"--set", one.key + '=' + quoted((folder / one.name).string())});
    }
    for (const auto& one : overrides_of(sweep_.over, run.values)) {
      words.insert(words.end(), {"--set", one.key + '=' + one.value});
    }
    words.insert(words.end(), {"--quiet", "--report", folder.string()});
    auto made = actors::child::start(words);
    if (!made) {
      run.why = made.error();
      settings_.on_run(run);
      return;
    }
    (*made)->end_input();
    running_.push_back({&run, *std::move(made)});
  }

  /// Until one of them says something or ends, or it is time to look.
  void listen() {
    std::vector<pollfd> streams;
    for (const auto& one : running_) {
      for (const int stream : {one.process->out(), one.process->err()}) {
        if (stream >= 0) streams.push_back({stream, POLLIN, 0});
      }
    }
    ::poll(streams.data(), streams.size(), look_every_ms);
  }

  bool is_over(job& one) {
    constexpr std::size_t kept = 4'096;
    one.process->read_out();
    one.said += one.process->read_err();
    if (one.said.size() > kept) one.said.erase(0, one.said.size() - kept);
    const auto status = one.process->ended();
    if (!status) return false;
    one.said += one.process->read_err();
    auto found = read_run_directory(settings_.folder / one.run->folder);
    if (found) {
      const bool learned = found->result.model.precision() == messages::precision::float32;
      if (learned) found->result.model = {};
      one.run->found = *std::move(found);
    }
    if (*status != 0) one.run->why = last_words(one.said);
    settings_.on_run(*one.run);
    return true;
  }

  sweep& sweep_;
  const sweep_settings& settings_;
  std::vector<job> running_{};
  std::size_t next_ = 0;
  bool told_ = false;
};

}  // namespace

void run_sweep(sweep& s, const sweep_settings& settings) {
  workshop(s, settings).work();
}

}  // namespace starling::deploy
