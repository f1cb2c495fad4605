#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/reports/program_run.hpp"
#include "actors/program/member/protected_sums.hpp"
#include "actors/program/member/total_cells.hpp"
#include "actors/program/part/part.hpp"
#include "actors/program/wire/packet_stream.hpp"

namespace starling::programs {

/// What all members of a process know of the run. Site i is member i, and the centre follows them.
struct run_terms {
  program_digest program{};
  std::vector<std::string> sites{};
  std::uint64_t seed = 0;
  bool masked = false;
  double noise = 0;
  std::uint64_t checkpoint_every = 0;
  /// Rounds after this one are not counted.
  static constexpr std::uint64_t rounds_max = 1'000'000;

  messages::duration timeout = std::chrono::seconds(2);    ///< Until a packet is sent again.
  messages::duration patience = std::chrono::seconds(60);  ///< For a member that is missing.
  std::optional<messages::duration> begin_within{};        ///< None: no limit.
  /// Whether a member counts as missing while it acknowledges nothing. Otherwise only while its
  /// host is gone, because a member that computes acknowledges nothing either.
  bool links_may_fail = false;
};

/// Why a member stops the run.
struct stop_cause {
  std::string local;   ///< May depend on rows.
  std::string remote;  ///< What the other members are told.
  attribution why{run_cause::program_stopped};
};

/// Totals of one member, which any thread may read.
struct member_totals {
  std::atomic<std::uint64_t> numbers_sent{0};
  std::atomic<std::uint64_t> values_rejected{0};
  std::atomic<std::uint64_t> packets_resent{0};
};

/// All that a member needs from its process. Functions that return a text return a problem.
class member_host {
 public:
  enum class place : unsigned char { here, connected, gone, left };

  virtual ~member_host() = default;

  [[nodiscard]] virtual place where(messages::node_id member) const = 0;
  [[nodiscard]] virtual messages::stream_key fresh_entropy() = 0;
  /// The program's file; the centre has it.
  [[nodiscard]] virtual const std::string& file() const = 0;
  /// Checks the hash and the approval of a file from the centre, and installs the site's part.
  virtual messages::result<part, stop_cause> install_received(std::string file) = 0;
  /// That of the tables in this process.
  [[nodiscard]] virtual reader_version table_reader() const { return latest_reader; }
  /// Takes the reader of all sites, which is unspecified if they differ or one has reported none.
  /// Returns why a table in this process may then mean something else than the others.
  [[nodiscard]] virtual std::optional<stop_cause> accept_reader(reader_version) {
    return std::nullopt;
  }
  /// At the centre, before the run begins: by data slot, how many sites have no row in it.
  virtual void count_empty_sites(const std::map<std::string, std::size_t>& /*sites*/) {}
  /// A site is about to run its part.
  [[nodiscard]] virtual std::string use_approval() = 0;
  [[nodiscard]] virtual bool logs() const = 0;
  [[nodiscard]] virtual std::string log(const std::string& entry) = 0;
  /// For secure aggregation: this process, and the peer id of each site's.
  [[nodiscard]] virtual const messages::identity& signer() const = 0;
  [[nodiscard]] virtual std::vector<messages::peer_id> signers() const = 0;
  /// Whether the checkpoint of this round no longer waits to be written.
  [[nodiscard]] virtual bool is_written(std::uint64_t round) const = 0;

  virtual void emitted(messages::node_id member, const named_value& value) = 0;
  /// A site has withdrawn from an analysis. The text may depend on rows.
  virtual void withdrawn(messages::node_id /*member*/, const std::string& /*text*/) {}
  [[nodiscard]] virtual event_source events() = 0;
  virtual void part_finished(messages::node_id member, const part& done) = 0;
  virtual void run_finished() = 0;
  virtual void run_stopped(const std::string& reason, const attribution& why) = 0;
  [[nodiscard]] virtual member_totals& totals(messages::node_id member) = 0;
};

/// Runs one part among the members of a swarm: it agrees with them on the program, carries the
/// part's messages reliably, protects and logs what a site sends, takes consistent checkpoints, and
/// ends or stops the run everywhere. See docs/protocols/programs.md.
///
/// Paper: Chandy and Lamport, "Distributed Snapshots", TOCS 1985, for checkpoints.
class part_member final : public actors::program_member {
 public:
  struct start_state {
    std::optional<part> installed{};  ///< None: the site asks the centre for the file.
    saved_part saved{};               ///< Without cuts, the run starts afresh.
    bool restarted = false;           ///< An earlier member has had the part.
  };

  part_member(messages::node_id me, std::shared_ptr<const run_terms> terms,
              std::shared_ptr<member_host> host, start_state state);

  void start(messages::time_point now, actors::effects& out) override { wake(now, out); }
  void hear(const messages::letter& what, messages::time_point now, actors::effects& out) override;
  void wake(messages::time_point now, actors::effects& out) override;
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const override;

 private:
  enum class phase : unsigned char { created, joining, running, finished, stopping, stopped };
  using node_id = messages::node_id;

  [[nodiscard]] node_id centre_id() const {
    return {static_cast<std::uint32_t>(terms_->sites.size())};
  }
  [[nodiscard]] bool is_centre() const { return me_ == centre_id(); }
  [[nodiscard]] bool is_active() const {
    return phase_ == phase::joining || phase_ == phase::running;
  }
  [[nodiscard]] std::string name_of(node_id member) const;
  /// The centre for a site, and all sites for the centre.
  [[nodiscard]] std::vector<node_id> counterparts() const;
  packet_stream& stream_to(node_id peer);

  template <class Work>
  void step(messages::time_point now, actors::effects& out, Work work);
  void read_items();
  void run_part(messages::time_point now);
  void watch_others(messages::time_point now);
  void flush(messages::time_point now, actors::effects& out);
  void report(actors::member_report::kind what, std::vector<std::byte> state = {});

  void send(node_id to, const stream_item& item, const part_message* content = nullptr);
  void send_to_sites(const stream_item& item);
  void transmit(part_message message);
  void send_masked(const part_message& sum);
  void share_cells(part_message sum);
  void add_cells(node_id from, masked_item counts);
  [[nodiscard]] std::string log(node_id to, const std::string& kind, const part_message* content,
                                const std::string& reason = {});
  void deliver(node_id from, part_message message);
  void finish_if_done();

  // Each returns false if the item is not expected from this member now.
  bool on(node_id from, const offer_item& offer);
  bool on(node_id from, const ready_item& ready);
  bool on(node_id from, const begin_item& begin);
  bool on(node_id from, const file_item& file);
  bool on(node_id from, const values_item& values);
  bool on(node_id from, masked_item& summands);
  bool on(node_id from, const round_item& end);
  bool on(node_id from, const done_item& done);

  void join(messages::time_point now);
  void send_ready();
  void begin_all();
  void begin_from(const std::vector<cut_id>& cuts);
  void close_round();
  void advance_cut(messages::time_point now);

  void fail(const stop_cause& cause);
  void fail(const std::string& reason) { fail(stop_cause{reason, reason}); }
  void stop(const std::string& local, std::string remote, const attribution& why);
  void fail_for_other(const std::string& reason) {
    fail(stop_cause{reason, reason, {run_cause::hosts_gone}});
  }
  void hear_stop(node_id from, const stop_notice& notice, actors::effects& out);
  void repeat_stop(messages::time_point now, actors::effects& out);
  void send_stop(node_id to, const stop_notice& notice, actors::effects& out) const;

  node_id me_;
  std::shared_ptr<const run_terms> terms_;
  std::shared_ptr<member_host> host_;
  std::optional<part> part_;
  saved_part saved_;
  bool restarted_;
  phase phase_ = phase::created;
  std::map<node_id, packet_stream> streams_;
  std::vector<actors::member_report> reports_;

  std::optional<run_digest> run_;
  std::optional<messages::time_point> begin_by_;
  std::map<node_id, ready_item> ready_;
  std::set<node_id> has_file_;  ///< Sites to which the centre has sent it.
  std::optional<site_masks> masks_;
  std::set<std::pair<std::uint64_t, std::uint64_t>> masks_used_;  ///< Exchange and iteration.
  masked_totals masked_totals_;
  std::optional<total_cells> total_cells_;
  std::size_t withdrawals_told_ = 0;

  std::optional<messages::time_point> events_due_;
  bool has_work_ = false;
  bool has_answers_ = false;  ///< The centre has received values since the last round closed.
  bool part_finished_ = false;
  std::uint64_t round_ = 0;  ///< The last that has closed.
  std::set<node_id> done_;

  /// The round whose checkpoint is being taken. Meanwhile the part does not run.
  std::optional<std::uint64_t> cut_round_;
  bool cut_announced_ = false;
  std::set<node_id> cut_heard_;  ///< Their later items wait until the snapshot is taken.
  std::optional<messages::time_point> cut_retry_at_;

  std::map<node_id, messages::time_point> gone_until_;
  std::string stop_reason_;
  std::set<node_id> stop_unconfirmed_;
  std::size_t stop_attempts_ = 0;
  std::optional<messages::time_point> stop_repeat_at_;
};

}  // namespace starling::programs
