#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/network/host/wire/sealed_line.hpp"
#include "messages/types/random.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// The keys of a simulated host. They follow from the seed, so they protect nothing.
[[nodiscard]] messages::identity simulated_identity(std::uint64_t seed, std::size_t host);

/// The real envelopes between the simulated hosts of `options.hosts.list`, with keys from the seed.
class simulated_envelopes {
 public:
  explicit simulated_envelopes(const swarm_options& options);

  /// A new process of `host` begins, which knows nothing of earlier envelopes.
  void start(std::size_t host, messages::time_point now);
  /// Both hosts greet each other and agree on the keys of a new connection.
  /// Throws: std::logic_error where one rejects the other.
  void connect(std::size_t a, std::size_t b, messages::time_point now);
  /// Throws: std::logic_error where no envelope can be made.
  [[nodiscard]] messages::shared_bytes seal(std::size_t from, std::size_t to,
                                            const messages::dispatch& what,
                                            messages::time_point now);
  /// None: `to` rejects the frame.
  [[nodiscard]] std::optional<messages::dispatch> open(std::size_t from, std::size_t to,
                                                       messages::shared_bytes frame,
                                                       messages::time_point now);

 private:
  [[nodiscard]] sealed_line& line(std::size_t here, std::size_t other) {
    return *lines_.at({here, other});
  }

  std::string swarm_;
  std::uint64_t seed_;
  std::vector<host_options> hosts_;
  messages::random_source random_;
  std::map<std::pair<std::size_t, std::size_t>, std::unique_ptr<sealed_line>> lines_;
};

}  // namespace starling::actors
