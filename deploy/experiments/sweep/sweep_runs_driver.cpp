#include "deploy/experiments/sweep/sweep_runs_driver.hpp"

#include <algorithm>
#include <memory>
#include <system_error>
#include <utility>

#include "deploy/config/value.hpp"
#include "deploy/library/process/run_process_driver.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling::deploy {

namespace {

constexpr std::chrono::milliseconds look_every(100);

struct job {
  sweep_run* run;
  run_process process;
};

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
    words.insert(words.end(), {"--quiet", "--events=3", "--report", folder.string()});
    try {
      running_.push_back({&run, run_process(words, actors::child::lifetime::independent)});
    } catch (const std::runtime_error& error) {
      run.why = error.what();
      settings_.on_run(run);
    }
  }

  /// Until one of them says something or ends, or it is time to look.
  void listen() {
    std::vector<run_process*> all;
    all.reserve(running_.size());
    for (auto& one : running_) all.push_back(&one.process);
    run_process::wait_for_any(all, look_every);
  }

  bool is_over(job& one) {
    one.process.read();
    if (!one.process.status()) return false;
    auto found = read_run_directory(settings_.folder / one.run->folder);
    if (found) {
      const bool learned = found->result.model.precision() == messages::precision::float32;
      if (learned) found->result.model = {};
      one.run->found = *std::move(found);
    }
    if (const auto ending = one.process.ending(); !ending.succeeded) one.run->why = ending.text;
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
