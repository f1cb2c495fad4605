#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/privacy/ledger/shared_ledger_driver.hpp"
#include "messages/types/result.hpp"
#include "optimizers/privacy/ledger/privacy_ledger.hpp"

namespace starling::actors {

/// Where a run records the privacy that it spends. One run uses it at a time.
class ledger_store {
 public:
  using outcome = messages::result<optimizers::privacy_ledger, optimizers::ledger_error>;

  virtual ~ledger_store() = default;
  [[nodiscard]] virtual outcome read() const = 0;
  /// Returns the ledger once the charge is as durable as the store can make it.
  virtual outcome charge(const optimizers::ledger_charge& charge) = 0;
  /// The file, for messages; empty: there is none.
  [[nodiscard]] virtual std::string location() const = 0;
  /// Whether the run with this label has charged the ledger and not ended. A store may forget that.
  [[nodiscard]] virtual bool is_unfinished(const std::string& /*run*/) const { return false; }
  virtual void set_unfinished(const std::string& /*run*/, bool /*unfinished*/) {}

  // Small texts that last as long as the ledger. A name is safe as that of a file.
  /// Empty if there is none.
  [[nodiscard]] virtual std::string note(const std::string& /*name*/) const { return {}; }
  /// Returns whether it is as durable as a charge.
  virtual bool keep_note(const std::string& /*name*/, const std::string& /*text*/) { return false; }
};

/// A ledger that lasts as long as the object. Runs that share it share one budget.
class memory_ledger final : public ledger_store {
 public:
  explicit memory_ledger(optimizers::privacy_ledger start = {}) : ledger_(std::move(start)) {}

  [[nodiscard]] outcome read() const override { return ledger_; }
  outcome charge(const optimizers::ledger_charge& charge) override;
  [[nodiscard]] std::string location() const override { return {}; }
  [[nodiscard]] bool is_unfinished(const std::string& run) const override {
    return unfinished_.contains(run);
  }
  void set_unfinished(const std::string& run, bool unfinished) override;
  [[nodiscard]] std::string note(const std::string& name) const override {
    return notes_.contains(name) ? notes_.at(name) : std::string();
  }
  bool keep_note(const std::string& name, const std::string& text) override {
    notes_[name] = text;
    return true;
  }

 private:
  std::map<std::string, std::string> notes_;
  std::set<std::string> unfinished_;
  optimizers::privacy_ledger ledger_;
  optimizers::ledger_guard guard_;
};

/// Returns the ledger in this file, or a new one in memory if the path is empty.
[[nodiscard]] std::shared_ptr<ledger_store> open_ledger_store(const std::filesystem::path& path);

/// Returns the default ledger of a data set, for a run in one process.
[[nodiscard]] std::shared_ptr<ledger_store> open_shared_store(const std::filesystem::path& path);

/// Returns two ledgers of the same data as one budget, under the lower of their limits. Each charge
/// goes to both, with what either lacks. The location, marks and notes are those of `own`, which
/// suffices while the other cannot be written.
[[nodiscard]] std::shared_ptr<ledger_store> open_mirrored_store(const std::filesystem::path& own,
                                                                shared_ledger of_data);

/// Returns `privacy.ledger` or, where that is empty, the run's own: for a host a file beside its
/// key, named after its data; for one process a file beside the checkpoint, if there is one. Seeded
/// noise has no default. `host_key` is empty in one process; `host_data` may be.
[[nodiscard]] std::filesystem::path ledger_path(const swarm_options& options,
                                                const std::filesystem::path& host_key,
                                                const std::filesystem::path& host_data);

}  // namespace starling::actors
