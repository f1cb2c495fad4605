#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "actors/audit/log/log_file_driver.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "actors/network/membership/host_lists.hpp"
#include "messages/types/random.hpp"

namespace starling::actors {

/// The link and the clock of a simulated host. A pair has the lower rate and the longer delay.
struct host_site {
  std::uint64_t bytes_per_second = 125'000'000;
  std::chrono::milliseconds delay{1};  ///< One way.
  std::chrono::seconds clock_offset{};
  std::uint64_t later_bytes_per_second = 0;  ///< From `changes_at` on; 0: the rate stays.
  messages::duration changes_at{};

  [[nodiscard]] std::uint64_t rate_at(messages::time_point time) const {
    const bool changed = later_bytes_per_second > 0 && time.time_since_epoch() >= changes_at;
    return changed ? later_bytes_per_second : bytes_per_second;
  }
};

/// An audit log in memory, on a disk that may be full.
class simulated_disk final : public log_storage {
 public:
  bool full = false;

  [[nodiscard]] bool empty() const override { return log_.empty(); }
  [[nodiscard]] messages::result<std::string, std::string> read_heads() const override {
    return heads_;
  }
  [[nodiscard]] std::string read_log(const piece_reader& take) const override;
  std::string open(std::uint64_t kept_bytes, const std::string& backup_id) override;
  std::string append(std::string_view lines) override;
  [[nodiscard]] std::string sync(std::string_view heads) override;
  void close() override {}

 private:
  [[nodiscard]] std::string problem() const { return full ? "the disk is full" : ""; }

  std::string log_;
  std::string heads_;
};

/// What outlasts the processes of a host.
struct simulated_machine {
  host_site site{};
  std::shared_ptr<simulated_disk> disk = std::make_shared<simulated_disk>();
  std::shared_ptr<ban_list> bans = std::make_shared<ban_list>();
  bool keeps_log = false;

  bool clock_has_jumped = false;
  bool has_moved = false;  ///< Nobody can dial it.
  bool says_it_returns = true;
  std::shared_ptr<const host_lists> lists{};  ///< Those on its disk.
  std::uint64_t list_run = 0;
  std::vector<std::string> absent{};  ///< After a change of the list: not to be waited for.

  void move_clock(std::chrono::seconds by) {
    site.clock_offset += by;
    clock_has_jumped = true;
  }
  [[nodiscard]] messages::wall_time wall_clock(messages::time_point now) const;
};

template <class Seed>
Seed drawn_key_seed(messages::random_source& random) {
  Seed seed;
  for (auto& byte : seed.mutate()) byte = static_cast<std::byte>(random());
  return seed;
}

/// The keys of a simulated host. They follow from the seed, so they protect nothing.
[[nodiscard]] messages::identity simulated_identity(std::uint64_t seed, std::size_t host);
/// Those of the machine that has taken the place of so many before it.
[[nodiscard]] messages::identity simulated_identity(std::uint64_t seed, std::size_t host,
                                                    std::size_t generation);
/// Those that the list of `options` names.
[[nodiscard]] messages::identity listed_identity(const swarm_options& options, std::size_t host);

/// With its registration. The first host invites all guests.
[[nodiscard]] std::shared_ptr<const own_identity> simulated_self(const plan& run,
                                                                 messages::wall_time now);

}  // namespace starling::actors
