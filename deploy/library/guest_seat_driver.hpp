#pragma once

#include <filesystem>
#include <string>

#include "actors/system/passing_folder_driver.hpp"
#include "deploy/library/run_wishes.hpp"

namespace starling::deploy {

/// A guest's seat of a running swarm, as a ticket gives it: the swarm file, and a key that is gone
/// when this is.
class guest_seat {
 public:
  /// `ticket`: what `starling invite` has printed. Throws: std::runtime_error where it is no
  /// ticket, or nothing can be written.
  explicit guest_seat(const std::string& ticket);

  [[nodiscard]] std::filesystem::path swarm_file() const { return home_.path() / "swarm.yaml"; }
  /// Name, key and invitation, for `training::as_host`; all else is as `with` has it.
  [[nodiscard]] host_flags host(host_flags with = {}) const;

 private:
  actors::passing_folder home_;
  host_flags said_;
};

}  // namespace starling::deploy
