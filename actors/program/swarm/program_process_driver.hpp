#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "actors/audit/encryption/file_cipher_driver.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/program/part/site_policy.hpp"
#include "messages/security/keys.hpp"
#include "messages/types/result.hpp"

namespace prometheus {
class Collectable;
}

namespace starling::programs {

/// What a process knows besides the swarm's options.
struct process_context {
  // Of a host; null and empty where one process holds all sites.
  std::shared_ptr<const messages::identity> self{};
  std::filesystem::path key_file{};
  std::filesystem::path table{};  ///< Instead of the one in the swarm file.

  std::string policy_text{};  ///< Of `program.policy`.
  /// Reads the text of a policy file; `name` stands for it in errors.
  std::function<messages::result<site_policy, std::string>(const std::string& text,
                                                           const std::string& name)>
      parse_policy{};
  std::function<void(const std::string&, const attribution&)> on_remark{};  ///< On any thread.
  /// The L2 sensitivity of a program's sums, for `program.noise`; 0 if it is not known.
  std::function<double(std::string_view file)> sensitivity_of{};
  std::shared_ptr<const actors::file_cipher> cipher{};  ///< For the log of what is sent.
};

/// Reads the program and the tables, checks a host's approval, installs the parts of this process
/// and sets `run.program`. `run` is from `plan_of_program`; a host has given it its `home`. Returns
/// the metrics of the run.
///
/// Throws: invalid_swarm, with the key or flag. Nothing has been sent then, and no run is used up.
std::shared_ptr<prometheus::Collectable> install_in_process(actors::plan& run,
                                                            const actors::plug_ins& own,
                                                            process_context context);

}  // namespace starling::programs
