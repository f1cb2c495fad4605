#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include "actors/network/peer/host/peer_listener_driver.hpp"
#include "deploy/server/federation/links/run_links_driver.hpp"
#include "deploy/server/federation/links/sessions_driver.hpp"
#include "deploy/server/federation/plan/plan_review.hpp"

namespace starling::deploy::federation {

/// Keeps a site's runs in step with the hub's orders, its policy and its steward's decisions.
class site {
 public:
  site(member self, log_function log);
  ~site();

  /// Does all the work on the calling thread, until `stop` returns true.
  void serve(const std::function<bool()>& stop);

  /// Its offer and its latest runs. Any thread may call this.
  json view();

 private:
  struct local_run {
    run_order order;
    run_plan plan;
    std::optional<plan_review> review;
    run_status status;
    bool retry = false;  ///< The hub was away when its files were needed.
    std::shared_ptr<run_links> links;
    std::uint64_t process = 0;  ///< Tells the reports of an earlier supervisor from this one's.
    std::jthread supervisor;
  };

  /// Has `serve` do it. Any thread may call this.
  void post(std::function<void()> work);
  void connect();
  void receive(const actors::peer_event& event);
  void hear(const json& message);
  void take_roster(const json& document);
  void pin_members();
  void reload();
  void send_offer();
  void run_worker();
  void publish();

  void take_order(const run_order& order);
  void forget(const std::string& id);
  void reconsider_all();
  void reconcile(local_run& run);
  void follow_order(local_run& run);
  void start(local_run& run);
  void supervise_in_thread(local_run& run);
  void halt(local_run& run);
  void report(local_run& run, const std::string& state, const std::string& reason = {});
  static json row_of(const local_run& run);

  const member self_;
  const log_function log_;
  site_view known_;
  site_offer offer_;
  std::string file_text_;
  std::string file_problem_;  ///< While site.yaml is invalid, no run starts.
  std::string connection_problem_;
  std::optional<actors::session_id> session_;
  std::optional<messages::time_point> redial_at_;
  std::string worker_invitation_;
  std::vector<json> outbox_;
  std::deque<json> ended_;
  json pending_;
  bool view_changed_ = true;
  std::uint64_t processes_ = 0;
  std::uint64_t rejected_ = 0;

  std::mutex mutex_;  ///< For the next four.
  std::condition_variable posted_;
  std::deque<std::function<void()>> work_;
  json view_;
  /// By run and peer id, for direct links.
  std::map<std::pair<std::string, std::string>, std::weak_ptr<run_links>> admitted_;

  std::map<std::string, local_run> runs_;
  std::atomic<bool> worker_ends_ = true;
  std::jthread worker_;
  link_acceptor acceptor_;
  std::string direct_address_;
  std::optional<actors::peer_listener> direct_;
  peer_sessions sessions_;
};

}  // namespace starling::deploy::federation
