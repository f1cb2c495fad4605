#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <tuple>
#include <vector>

#include "actors/core/plan/mask_stages.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/remote_worker.hpp"
#include "actors/core/plan/round_roster.hpp"
#include "actors/core/reports/effects.hpp"
#include "messages/types/timer_table.hpp"

namespace starling::actors {

class archive;

/// What all members that learn have in common, whoever combines what they propose: a strategy, the
/// proposal of the round, and what has become of it. `node` and `leaf` add when a round begins and
/// ends. Pure: the owner feeds it letters and the time, and carries out the effects.
class participant {
 public:
  [[nodiscard]] messages::node_id id() const { return id_; }
  /// Empty where the strategy cannot save it.
  [[nodiscard]] std::vector<std::byte> strategy_state() const;
  /// Whether firmware, a trainer actor or a device is making its update.
  [[nodiscard]] bool has_delegated_work() const {
    return telling_ == telling::delegated || has_asked_ahead_;
  }
  [[nodiscard]] bool emulates_work() const { return telling_ == telling::working; }

 protected:
  /// What has become of its own proposal.
  enum class telling : unsigned char {
    told,       ///< All who hear it have been told; or there is none this round.
    working,    ///< Waits for the emulated work to end.
    conspired,  ///< Held back until the conspiracy has forged it.
    awaited,    ///< The particle that is to make it is on its way here.
    withheld,   ///< Nobody is told, not even when asked.
    delegated,  ///< A firmware agent, a trainer actor or a device is making it.
  };
  enum class timer : unsigned char {
    work,     ///< The emulated work ends.
    beat,     ///< Says that it is alive.
    listen,   ///< Has listened long enough to make do with little, or to ask again.
    give_up,  ///< Where nodes vote: the quorum is lost.
  };

  participant(messages::node_id id, std::shared_ptr<const plan> shared, std::size_t incarnation);
  participant(participant&&) = default;
  participant& operator=(participant&&) = default;
  ~participant() = default;  // nobody owns one by this name

  void begin_to_beat(messages::time_point now);
  /// Resumes from the plan's checkpoint: takes its round, and the strategy as it was saved in round
  /// `saved_in`. False: this member had saved nothing.
  bool resume(messages::round_number saved_in);
  /// For a snapshot: `saved_fields` and the strategy.
  void exchange(archive& a);
  /// Where a particle is spawned in round `r`, or has been since its last, what was here is gone.
  void renew(messages::round_number r);
  /// From now on it is round `r`. Throws where its faults have it crash in that.
  void enter(messages::round_number r);
  /// Begins to work. False: the particle that is to do it is still on its way here.
  bool begin_work(messages::time_point now, effects& out);
  /// Before that: asks the remote worker for the proposal. False: there is none, so work begins.
  bool delegate(messages::time_point now);
  /// Lets the remote worker go on. True: it has answered, so work can begin without waiting.
  bool has_worker_answered(messages::time_point now);
  [[nodiscard]] std::optional<messages::time_point> next_own_deadline() const;
  [[nodiscard]] bool has_firmware() const { return id_.value < plan_->agents.size(); }
  /// Instead: tells the model that it has, with no examples behind it.
  void skip_work(effects& out);
  /// Where work overlaps the exchange: does it, now that the proposal has left. A trainer actor is
  /// asked at the first call, and the work ends at the first one after its answer.
  void work_ahead(messages::time_point now);
  [[nodiscard]] bool awaits_work_ahead() const { return works_ahead_ && worker() != nullptr; }
  /// Ends the work whose time has come, and asks for a particle that is late.
  void go_on(messages::time_point now, effects& out);
  /// Takes a particle that moves here; true: it was waited for, and works now.
  bool take(messages::node_id sender, const messages::hand_over& particle, effects& out);
  /// Takes what the conspiracy has this adversary tell; false: of another round.
  bool take(const forgery& what, effects& out);
  /// Hands its particle over once more to whoever waits for it in round `r`.
  bool hand_over_again(messages::node_id to, messages::round_number r, effects& out);
  /// The proposal is there, or is withheld for good.
  virtual void tell(effects& out) = 0;
  /// For secure aggregation: moves the update out of `mine_`, with its score and sample count, so
  /// that no message can carry them.
  [[nodiscard]] local_update take_update();

  void beat(messages::time_point now, effects& out);
  void send(messages::node_id to, messages::content what, effects& out) const;
  void tell_all(const messages::content& what, effects& out) const;
  void refuse(messages::node_id sender, messages::refusal why) {
    refused_.push_back({sender, why});
  }

  /// With all that was refused since the last; of a closed round, with the work and how good the
  /// model is.
  [[nodiscard]] member_report made_report(member_report::kind what);
  /// A liar's ends with what its attack has learned.
  void save_state(member_report& into);

  /// How long to listen before making do with little.
  [[nodiscard]] messages::duration patience() const;
  [[nodiscard]] bool unsent() const {
    return telling_ == telling::working || telling_ == telling::conspired ||
           telling_ == telling::awaited || telling_ == telling::delegated;
  }
  [[nodiscard]] bool asynchronous() const {
    return plan_->options.rounds.mode == round_mode::asynchronous;
  }

  messages::node_id id_;
  std::uint32_t incarnation_;
  telling telling_ = telling::told;
  bool works_ahead_ = false;  ///< At the next step, when its letters are on their way.
  bool has_asked_ahead_ = false;
  std::shared_ptr<const plan> plan_;
  std::unique_ptr<optimizers::strategy> strategy_;
  messages::timer_table<timer, 4> timers_;
  messages::round_number number_;
  messages::round_number adopted_;  ///< The round whose combination the strategy has.
  messages::round_number saved_;    ///< When it last saved its state. Not in snapshots.
  messages::round_number drawn_;    ///< Adaptive gossip: when it drew whom it tells.
  messages::model_update mine_;
  messages::model_update previous_;
  std::vector<refused_proposal> refused_;

 private:
  /// Null unless firmware, a trainer actor or a device does its work.
  [[nodiscard]] std::shared_ptr<remote_worker> worker() const;
  void work_or_rest(effects& out);
  void stand_still();
  void work(effects& out);
  void deliver(effects& out);
  void replace_mine(messages::model_update next);
  void count_work();
  /// Packs up and sends on the particle that leaves in this round.
  void depart(effects& out);
  void pack(messages::round_number r);
  void unpack();
  [[nodiscard]] std::vector<std::byte> written_state() const;
  void judge_own(member_report& r) const;
  [[nodiscard]] const std::vector<messages::node_id>& targets_of_round() const;

  /// Of a liar who eavesdrops: what the attack had become when it last spoke.
  std::shared_ptr<const aggregation::attack> attack_;
  std::unique_ptr<messages::hand_over> luggage_;  ///< A particle that has left, or come too early.
  std::unique_ptr<local_update> unmasked_;        ///< What a secure sum needs besides `mine_`.
  messages::time_point work_ends_;                ///< As it was when the round began.
  std::uint64_t worked_ = 0;
  std::uint64_t reported_ = 0;  ///< Of `worked_`, to the monitor.
  bool used_ = false;  ///< It has entered a round, or resumed: its strategy may not be a new one.

  static auto saved_fields(auto& self) {
    return std::tie(self.incarnation_, self.telling_, self.works_ahead_, self.timers_, self.number_,
                    self.adopted_, self.drawn_, self.mine_, self.previous_, self.refused_,
                    self.attack_, self.luggage_, self.work_ends_, self.worked_, self.reported_,
                    self.used_);
  }
};

}  // namespace starling::actors
