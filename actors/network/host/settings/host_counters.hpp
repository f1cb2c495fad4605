#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/network/host/bulk/bulk_refusal.hpp"
#include "actors/network/host/postings/posting_board.hpp"
#include "actors/network/host/wire/connection_failure.hpp"
#include "actors/network/host/wire/frame_queue.hpp"
#include "actors/network/host/wire/notice_board.hpp"
#include "actors/network/membership/rumours/membership_refusal.hpp"
#include "actors/network/membership/rumours/standing.hpp"
#include "actors/network/membership/wire/datagram_refusal.hpp"
#include "messages/codec/codec_refusal.hpp"
#include "messages/security/envelope/envelope_refusal.hpp"
#include "transports/channel/nat_path.hpp"

namespace starling::actors {

class update_tally;

/// Totals of what passed between this process and the others, written by many actors.
struct host_counters {
  using counter = std::atomic<std::uint64_t>;

  counter connections{0};       ///< Made, again after a loss included.
  counter connections_lost{0};  ///< Ended by the other side, or by its silence.
  /// Ways found with a rendezvous, by which they were.
  std::array<counter, transports::nat_path_names.size()> paths{};
  counter handshakes_failed{0};  ///< Of TLS: nobody, too slow, or no certificate of the authority.
  counter turned_away{0};        ///< By a channel's listener, before they could say anything.
  counter banned{0};             ///< Connections of hosts that are kept out.
  counter strangers{0};          ///< Greetings by no name, or with no registration, of the file.
  counter frames_sent{0};
  counter frames_received{0};     ///< Opened.
  counter frames_dropped{0};      ///< To make room, or too long.
  counter chunks_spared{0};       ///< Of large tensors: the other host has had them.
  counter bytes_saved{0};         ///< By compression of tensors.
  counter bytes_sent{0};          ///< Sealed.
  counter hosts_died{0};          ///< Times that a host was declared dead here.
  counter datagrams_sent{0};      ///< Of the membership.
  counter datagrams_received{0};  ///< Whatever came.
  std::array<counter, standing_names.size()> members{};  ///< How many hosts are that now.
  counter misaddressed{0};  ///< Letters of members that do not live with their sender, or here.
  std::array<counter, messages::envelope_refusal_kinds> envelopes_refused{};
  std::array<counter, messages::codec_refusal_names.size()> payloads_refused{};
  std::array<counter, parcel_refusal_names.size()> parcels_refused{};
  std::array<counter, bulk_refusal_names.size()> bulk_refused{};
  std::array<counter, notice_refusal_names.size()> notices_refused{};
  std::array<counter, posting_refusal_names.size()> postings_refused{};
  std::array<counter, datagram_refusal_names.size()> datagrams_refused{};
  std::array<counter, membership_refusal_names.size()> rumours_refused{};

  /// What passes between this host and one other.
  struct one_host {
    explicit one_host(std::string called) : name(std::move(called)) {}
    std::string name;
    counter connected{0};  ///< 1 while it is.
    counter banned{0};     ///< 1 while it is kept out.
    counter round{0};      ///< Of the last proposal from there.
    counter bytes_sent{0};
    counter bytes_received{0};
    counter bans_this_host{0};  ///< 1 while it reports that it has banned this one.
    bool direct = true;         ///< False for this host itself and for those behind a gateway.
    bool seat = false;
    counter in_transit{0};      ///< Bytes that must be under way to fill the link to it.
    counter rate{0};            ///< Bytes per second to it, as measured.
    counter update_arrived{0};  ///< When its update of `round` began to arrive: steady nanoseconds.
    counter transferring{0};    ///< 1 while a large message is under way, in either direction.
  };
  std::deque<one_host> each{};  ///< By number; empty, or filled before the hosts begin.
  /// Bytes of the largest message of a member here; kept where the plan has no dimension.
  counter largest_message{0};
  counter rounds_closed{0};
  counter slowest{
      ~std::uint64_t{0}};  ///< The host whose update of the last closed round came last.
  std::array<counter, connection_failure::names.size()> failures{};
  counter certificate_expiry{0};  ///< Unix time; 0 without TLS.
  counter chunks_bare{0};         ///< Sent without an envelope, on a private connection.
};

/// One of the totals, as metrics and results name it.
struct host_figure {
  std::string_view name;
  std::string reason;  ///< Of what was refused; empty otherwise.
  std::uint64_t value = 0;
};
/// All of them, in a fixed order; names of refusals are those of their enumerations.
std::vector<host_figure> figures(const host_counters& counters);

inline void count(std::atomic<std::uint64_t>& what, std::uint64_t by = 1) {
  what.fetch_add(by, std::memory_order_relaxed);
}

/// Sets `slowest`, when this round has closed.
void note_slowest_host(host_counters& counters, std::uint64_t round);
/// After that: a connected host that the round has closed without is slower still.
void note_lagging_host(host_counters& counters, const update_tally& updates, std::uint64_t round);

}  // namespace starling::actors
