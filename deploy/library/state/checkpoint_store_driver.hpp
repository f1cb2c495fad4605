#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "actors/core/plan/plan.hpp"
#include "deploy/library/state/checkpoint_file.hpp"
#include "messages/security/files/passphrase.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// Where the checkpoints of one swarm are written and read; sealed, where its file names a key or a
/// passphrase, in `checkpoint` or else in `compliance`. Whoever has one believes nothing that is
/// not sealed with it. With member privacy and neither, the key is PATH.key.
class checkpoint_store {
 public:
  /// Errors: a sentence where the file of the key or of the passphrase cannot be used.
  static messages::result<checkpoint_store, std::string> of(const swarm_options& options);

  /// Whether there are to be any.
  [[nodiscard]] bool writes() const { return writes_; }

  /// Tries what `write` will do, clears away what a killed run has left there, and stores a new
  /// PATH.key. Returns what is wrong, or nothing.
  [[nodiscard]] std::string try_out() const;

  /// To be called before a run that begins after round `start`. If the path holds a later
  /// checkpoint, or one of another swarm, gives that file a second name, which `write` leaves
  /// alone. Returns a warning that says so, or nothing.
  [[nodiscard]] std::string keep_newer(messages::round_number start) const;

  /// From now on `read` also accepts a swarm that had other hosts or nodes.
  void accept_other_sites() { swarm_.sites_may_differ = true; }

  /// From now on `read` also accepts other values of the keys that a stopped run may change.
  void accept_adjustments() { swarm_.may_be_adjusted = true; }

  /// From now on, `read` accepts an intact checkpoint of any swarm.
  void accept_any_swarm() { swarm_.all_may_differ = true; }

  /// From now on `read` leaves the large states of nodes in the file: see `state_rests`.
  void stream_states(const swarm_options& options) {
    streamed_ = options.program.enabled() ? 0 : options.nodes;
  }
  /// Where large states wait for their checkpoint. Empty if that is sealed: no file may hold them
  /// in the clear.
  [[nodiscard]] optimizers::state_file_factory state_files() const;
  /// The same store, writing to another file.
  [[nodiscard]] checkpoint_store at(std::filesystem::path path) const;

  /// The names that `write` records from now on.
  void record(data_names names) { names_ = std::move(names); }

  /// From now on `write` adds the files that this makes of a checkpoint.
  void embed(std::function<checkpoint_files(const actors::checkpoint&)> make) {
    files_of_ = std::move(make);
  }

  /// Whole or not at all, in place of the one before. Returns what is wrong, or nothing.
  [[nodiscard]] std::string write(const actors::checkpoint& what) const;

  /// `recorded`, unless null, gets the names that the checkpoint holds.
  /// Errors: a sentence where the file cannot be read, is not sealed with this key, or is no
  ///         checkpoint of this swarm.
  [[nodiscard]] messages::result<actors::checkpoint, std::string> read(
      const std::filesystem::path& from, data_names* recorded = nullptr) const;

 private:
  [[nodiscard]] messages::result<std::string, std::string> unsealed(std::string file) const;
  [[nodiscard]] std::string store_own_key() const;

  std::filesystem::path path_;
  swarm_names swarm_;
  data_names names_;
  std::function<checkpoint_files(const actors::checkpoint&)> files_of_;
  bool writes_ = false;
  std::size_t streamed_ = 0;
  std::string section_ = "checkpoint";             ///< The one that names the key, for messages.
  std::shared_ptr<const messages::file_key> key_;  ///< Null: in the clear.
  std::filesystem::path own_key_;                  ///< PATH.key, if that seals it.
  std::string passphrase_;                         ///< From which `key_` is made with `salt_`.
  messages::passphrase_salt salt_;
};

}  // namespace starling::deploy
