#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/network/host/bans/rejection.hpp"
#include "actors/network/host/courier/courier_context.hpp"
#include "actors/network/host/courier/input_comparison.hpp"
#include "actors/network/host/wire/sealed_line.hpp"

namespace starling::actors {

/// Who the other host is, and whether either of the two rejects the other.
class peer_gate {
 public:
  explicit peer_gate(const courier_context& peer);

  /// A seat gets a new one with each guest.
  sealed_line& line() { return *line_; }
  /// Whether who greets may take the seat that is the other host. Nobody is put out of it.
  bool seat(const messages::greeting& said, bool connected);
  /// Whether the other host is a guest who was not the last on its seat.
  bool record_guest();
  /// Why a peer that has proved its key and is not banned is rejected; none: it is admitted.
  std::optional<rejection> judge(const messages::greeting& said, bool connected);
  /// Whether as many hosts are connected as may be.
  [[nodiscard]] bool is_full() const;
  /// Looks at the ban list. Returns whether the peer has been banned since the last look.
  bool refresh_ban();
  [[nodiscard]] bool is_banned() const {
    return rejected_here_ && rejected_here_->why == rejection::kind::banned;
  }
  /// The other host has done what no honest one does.
  void offend(std::string_view how);
  /// Whether the other host rejects this one with it; any other message shows that it does not.
  bool take_rejection(const messages::dispatch& what);
  /// The lines with which this host begins a connection. It must have binding settings.
  [[nodiscard]] std::string announcement();
  /// Whether this host has taken the earlier defaults or sums since its last `announcement`.
  [[nodiscard]] bool has_new_rule() const;
  /// Whether the other host is admitted with these announced lines.
  bool accept_settings(const std::string& lines);
  /// The same, if it has announced none and does not exchange calls.
  bool accept_without_settings();
  /// A seat gets a new one with each guest.
  input_comparison& inputs() { return *inputs_; }
  /// Reports what is new among complete findings. Returns whether the other host is admitted.
  bool accept_inputs(const input_comparison::findings& found);

  [[nodiscard]] const std::optional<rejection>& rejected_here() const { return rejected_here_; }
  [[nodiscard]] bool rejected_there() const { return rejected_there_.has_value(); }
  [[nodiscard]] bool has_other_settings() const { return !mismatch_.empty() || has_other_data_; }
  /// The label of the list of hosts that the other host runs, if that is another.
  [[nodiscard]] const std::string& other_list() const { return other_list_; }

 private:
  /// Reports that the other host runs a release before 0.5.0.
  rejection reject_release();
  void follow_defaults(const setting_map& theirs);
  void follow_sums(const setting_map& theirs);
  [[nodiscard]] std::string announced_runs() const;
  [[nodiscard]] std::string present_run() const;
  /// Empty unless one of the two hosts has finished the run that the other continues.
  [[nodiscard]] std::string refuse_finished_run(setting_map theirs);

  const courier_context& peer_;
  line_terms terms_;
  std::optional<sealed_line> line_;
  std::optional<input_comparison> inputs_;
  input_comparison::findings reported_inputs_;
  bool has_told_earlier_defaults_ = false;
  bool has_told_weighted_sums_ = false;
  bool has_finished_ =
      false;  ///< The other host has said that of the run which this one continues.
  bool has_other_data_ = false;  ///< It is rejected for that.
  std::optional<rejection> rejected_here_;
  std::optional<rejection> rejected_there_;
  std::string last_guest_;  ///< Its peer id.
  std::string mismatch_;    ///< As it was last reported.
  std::string other_list_;
  std::uint64_t offences_ = 0;
};

}  // namespace starling::actors
