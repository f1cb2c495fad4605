#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "actors/core/plan/plan.hpp"
#include "actors/network/host/settings/host_counters.hpp"
#include "actors/network/host/settings/host_notes.hpp"
#include "actors/network/host/wire/address.hpp"

namespace starling::actors {

/// Names a connection with another host. 0 is none, and the top bit is the courier's own.
using connection_id = std::uint64_t;

/// The connections and timers of one courier.
class courier_environment : public host_environment {
 public:
  enum class timer : unsigned char { connect, tick };

  virtual void wake_after(messages::duration delay, timer which) = 0;
  virtual messages::agreement_seed fresh_seed() = 0;
  /// Answered by `courier::dialled`.
  virtual void dial(const address& to) = 0;
  virtual void transmit(connection_id on, messages::host_frame what) = 0;
  virtual void close(connection_id which, messages::duration after) = 0;
  /// A value that both ends have alike only if nobody else can read the connection; else empty.
  virtual std::string channel_binding(connection_id of) = 0;
  virtual void to_muster(courier_note note) = 0;
  virtual void deliver(messages::letter what) = 0;
};

/// What all parts of a courier know about the other host.
struct courier_context {
  std::shared_ptr<const plan> run;
  host_settings settings;
  std::size_t host = 0;
  courier_environment* io = nullptr;

  [[nodiscard]] const host_options& listed() const { return run->options.hosts.list[host]; }
  [[nodiscard]] const host_options& here() const {
    return run->options.hosts.list[run->home->here()];
  }
  [[nodiscard]] host_counters& totals() const { return *run->between_hosts; }
  /// Null where hosts are not counted one by one.
  [[nodiscard]] host_counters::one_host* counted() const {
    return host < totals().each.size() ? &totals().each[host] : nullptr;
  }
  void report(std::string_view news, run_cause cause = run_cause::unspecified) const {
    if (settings.on_news) settings.on_news(listed().name, news, cause);
  }
};

}  // namespace starling::actors
