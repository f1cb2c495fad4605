#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/core/plan/host_services.hpp"
#include "messages/security/keys.hpp"

namespace starling::actors {

/// Hides each host's figures under pairwise masks, which cancel in the total of its group.
/// See docs/protocols/agreement.md.
class masked_figures {
 public:
  using figures = result_agreement::figures;
  using bytes = std::vector<std::uint8_t>;

  struct terms {
    std::size_t here = 0;
    std::vector<std::optional<std::size_t>> groups;  ///< By host; none: it has no figures.
    std::size_t threshold = 0;                       ///< The fewest hosts in a total.
  };
  struct total {
    std::vector<std::uint32_t> hosts;
    figures mean;
  };

  masked_figures(terms how, const messages::agreement_seed& seed);

  [[nodiscard]] bytes public_key() const;
  /// Any bytes are accepted. The key replaces that of the host's earlier process.
  void hear_key(std::size_t host, std::span<const std::uint8_t> key);
  [[nodiscard]] bool has_key(std::size_t host) const { return keys_.contains(host); }

  /// Masks against those of this host's group that are `present`. Empty if they are too few.
  /// `label` names what was measured. `root`: a new process there has rounds measured again.
  [[nodiscard]] bytes mask(const figures& own, const std::string& label,
                           const std::vector<bool>& present, std::optional<std::size_t> root) const;
  /// The totals of the groups whose hosts have all masked against each other. `said`: by host.
  [[nodiscard]] std::vector<total> totals(const std::map<std::size_t, bytes>& said) const;

 private:
  struct host_key {
    std::string public_key;  ///< In hexadecimal, as the secret that this host shares with it.
    std::string secret;
  };

  terms terms_;
  messages::agreement_pair own_;
  std::map<std::size_t, host_key> keys_;
};

}  // namespace starling::actors
