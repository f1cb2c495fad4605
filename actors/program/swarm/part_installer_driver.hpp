#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/privacy/release_account_driver.hpp"
#include "actors/program/site/site_folder_driver.hpp"
#include "actors/program/swarm/program_inputs.hpp"
#include "actors/program/swarm/program_plan.hpp"
#include "actors/program/swarm/program_process_driver.hpp"

namespace starling::programs {

/// Why a part cannot be installed in a swarm.
struct rejected_part {
  std::string key;  ///< Of the swarm file, or a flag.
  stop_cause cause;
};

/// Installs the parts of one process from its files. Not thread-safe.
class process_installer {
 public:
  /// Reads the program, unless a site is to receive it, and opens the tables.
  /// Throws: invalid_swarm.
  process_installer(const actors::plan& run, const actors::plug_ins& own, process_context context);

  [[nodiscard]] const std::vector<planned_site>& sites() const { return sites_; }
  [[nodiscard]] const program_digest& hash() const { return hash_; }
  /// Empty until a site has received it.
  [[nodiscard]] const std::string& file() const { return file_; }
  [[nodiscard]] const process_context& context() const { return context_; }
  /// None unless this is the host of a site.
  [[nodiscard]] const std::optional<approval_folder>& folder() const { return folder_; }
  /// Unlike the installer, it is thread-safe.
  [[nodiscard]] actors::release_account& account() { return *account_; }

  /// Takes the file from the centre if it has the hash, and keeps a copy for the site's owner.
  [[nodiscard]] std::optional<stop_cause> receive(std::string file);
  [[nodiscard]] messages::result<part, rejected_part> install_part(messages::node_id member);
  /// Counts a run of the approval with which `install_part` has succeeded, and charges the ledger.
  [[nodiscard]] std::string use_approval();
  /// The reader of the local tables, or else of the swarm file; unspecified where they differ.
  [[nodiscard]] reader_version reader() const;
  /// A column that depends on the reader, in a local table whose reader nobody has chosen.
  [[nodiscard]] std::optional<std::string> column_without_reader() const;

 private:
  void read_file(bool has_centre);
  /// Reads only what the constructor has set.
  [[nodiscard]] actors::release_account::outcome open_ledger() const;
  [[nodiscard]] std::string charge_ledger();
  void open_table(std::size_t site, bool is_only_site);
  [[nodiscard]] messages::result<site_policy, rejected_part> approved_policy();
  [[nodiscard]] std::optional<rejected_part> check_swarm_fit(const part& installed,
                                                             bool is_site) const;

  swarm_options options_;
  actors::program_inputs inputs_;
  process_context context_;
  std::vector<planned_site> sites_;
  std::vector<install_settings> settings_;  ///< By member.
  std::optional<approval_folder> folder_;
  std::optional<approval> approval_;
  std::optional<std::string> policy_text_;  ///< Of `program.policy`.
  double charge_ = 0;  ///< Still to be recorded: the inverse square of the noise multiplier.
  std::filesystem::path table_path_;
  std::string host_name_;  ///< Empty unless this is the host of a site.
  std::unique_ptr<actors::release_account> account_;
  program_digest hash_;
  std::string file_;
  std::filesystem::path file_path_;
  std::vector<optimizers::column_table> tables_;  ///< Of the sites in this process.
};

}  // namespace starling::programs
