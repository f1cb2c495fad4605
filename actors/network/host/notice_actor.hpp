#pragma once

#include <future>
#include <memory>
#include <set>

#include <caf/typed_event_based_actor.hpp>
#include <map>

#include "actors/network/host/settings/host_handles_actor.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "actors/network/host/wire/notice_board.hpp"

namespace starling::actors {

/// What came of an exchange: the notices of all, or one sentence that says who is missing.
using notices_heard_callback =
    std::function<void(messages::result<messages::notices, std::string>)>;

/// What hosts exchange before a run.
struct notice_exchange {
  notice_board board;
  notices_heard_callback done{};  ///< Once, on a thread of the actor system.
  news_callback on_news{};
};

/// Stands where the muster stands in a run: tells each host that connects what is known here, and
/// the others when that has grown. It never says that this host is ready.
class notice_actor : public muster_handle::base {
 public:
  /// `over`: what `host_actors::finish` waits for.
  notice_actor(caf::actor_config& config, notice_exchange what, std::shared_ptr<const wiring> wires,
               std::shared_ptr<std::promise<farewell>> over);
  behavior_type make_behavior() override;
  void on_exit() override { wires_.reset(); }

 private:
  void hear(host_told_notices said);
  void tell(std::size_t host);
  void end_if_whole();
  void end_if_overdue(messages::time_point deadline);
  [[nodiscard]] std::string missing() const;

  notice_exchange what_;
  std::shared_ptr<const wiring> wires_;
  std::shared_ptr<std::promise<farewell>> over_;
  std::set<std::size_t> connected_;
  /// By connected host and author: the time of the notice that it has.
  std::map<std::size_t, std::map<std::uint32_t, std::int64_t>> told_;
  bool is_overdue_ = false;
};

}  // namespace starling::actors
