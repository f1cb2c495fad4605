#pragma once

#include <atomic>
#include <thread>

#include "actors/core/control/run_control.hpp"
#include "deploy/config/overrides.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/server/live/live_site_driver.hpp"
#include "deploy/server/training_record.hpp"

namespace starling::deploy {

class whole_run;

/// Runs the swarm file of a standing swarm, one training at a time, as its routes ask. Thread-safe.
class training_desk {
 public:
  struct served {
    std::string file;  ///< Read anew at each start; empty: there is none.
    std::vector<override_value> overrides;
    run_wishes wishes;
    std::size_t threads;
    std::filesystem::path folder{};  ///< For its record, and the report of a finished training.
  };
  training_desk(served what, live_site& site) : what_(std::move(what)), site_(site) {}
  ~training_desk() { stop(); }

  std::vector<http_route> routes();
  /// Begins at round 1. `sets`: values by key. Throws: http_error.
  void start(const web_json& sets);
  /// When the server starts: serves the last training if it has finished, resumes it if it has a
  /// checkpoint, and else starts the file's. Throws: http_error.
  void resume();

 private:
  /// The swarm file with the server's flags, then `sets`.
  [[nodiscard]] swarm_file read_file(const web_json& sets) const;
  bool serve_finished(const swarm_options& options);
  /// The caller holds `mutex_`, as for `change_rule`.
  void launch(const swarm_file& file, training_record record, bool resumes);
  void train(whole_run& all);
  std::uint64_t change_rule(const web_json& said);
  /// Changes the record and saves it.
  void update_record(const std::function<void(training_record&)>& change);
  void tell(run_news::kind what, const std::string& text) const;
  http_response change(const web_json& said);
  void stop();

  served what_;
  live_site& site_;
  std::mutex mutex_;
  std::mutex record_mutex_;  ///< The trainer takes this one, and never `mutex_`.
  training_record record_;
  aggregation_options belief_;
  run_control control_;
  std::atomic<bool> running_{false}, stopping_{false};
  std::jthread trainer_;
};

}  // namespace starling::deploy
