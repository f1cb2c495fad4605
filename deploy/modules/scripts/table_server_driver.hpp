#pragma once

#include <atomic>
#include <filesystem>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "actors/system/descriptor_driver.hpp"
#include "actors/workloads/script/script_process_driver.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/modules/scripts/script_table.hpp"

namespace starling::deploy {

/// Gives the scripts of a run their tables; see docs/protocols/scripts.md. A table is read when a
/// script first asks for it, and only once, so that all ranks and restarts get the same rows.
class table_server {
 public:
  /// Adds to each of `places` how its script asks. A table that cannot be read fails `group`.
  ///
  /// Throws: invalid_swarm.
  table_server(const swarm_options& options, const run_wishes& wishes,
               std::vector<nlohmann::json>& places, std::shared_ptr<actors::script_group> group);
  ~table_server();
  table_server(const table_server&) = delete;
  table_server& operator=(const table_server&) = delete;

  struct ignored_setting {
    std::string key;
    std::string text;
  };
  /// The mappings and settings that had no effect, because no script has asked for their table.
  [[nodiscard]] std::vector<ignored_setting> ignored_settings() const;

 private:
  void serve();
  void answer(const actors::descriptor& script);
  /// Returns false if the socket has ended, or the server is stopping.
  [[nodiscard]] bool await(const actors::descriptor& socket, short event) const;
  const std::string& bytes_of(std::size_t table);

  const run_wishes& wishes_;
  std::shared_ptr<actors::script_group> group_;
  std::vector<table_source> sources_;
  mutable std::mutex mutex_;
  std::map<std::size_t, std::string> read_;  ///< By position in `sources_`; guarded by `mutex_`.
  actors::descriptor listener_;
  std::atomic<bool> is_stopping_ = false;
  std::jthread thread_;  // last: it ends before what it uses
};

}  // namespace starling::deploy
