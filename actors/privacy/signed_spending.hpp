#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "messages/security/keys.hpp"
#include "optimizers/privacy/ledger/privacy_ledger.hpp"

// Hosts sign the privacy that they spend, and keep what the others have signed, so that a lost
// disk gives no budget back. See docs/protocols/healing.md.

namespace starling::actors {

inline constexpr std::string_view spending_topic = "starling/spending/1";
inline constexpr std::size_t kept_spending_max = 8;  ///< Of one host.

struct signed_spending {
  std::string account;      ///< A hash of the ledger's name. It stands for the data.
  std::string ledger;       ///< Drawn for each new ledger.
  std::string spent;        ///< The ledger, as text.
  std::string reserved;     ///< With the steps that may be taken before the next signature.
  std::string signature{};  ///< The public key and the signature, in hexadecimal.

  bool operator==(const signed_spending&) const = default;
  static constexpr auto name = "signed_spending";
  static constexpr auto fields(auto& self) {
    return std::tie(self.account, self.ledger, self.spent, self.reserved, self.signature);
  }
};

/// What one host tells another.
struct spending_notice {
  std::vector<signed_spending> mine{};   ///< The sender's latest, if it has one.
  std::vector<signed_spending> yours{};  ///< What it has kept of the recipient, the oldest first.

  bool operator==(const spending_notice&) const = default;
  static constexpr auto name = "spending_notice";
  static constexpr auto fields(auto& self) { return std::tie(self.mine, self.yours); }
};

/// What a host's connections need of the account of its run. Thread-safe.
class spending_account {
 public:
  virtual ~spending_account() = default;

  /// From now on, charges renew `spending`.
  virtual void sign_spending() = 0;
  /// What this host is to sign, before anything that it has charged leaves it. Null before the
  /// first charge.
  [[nodiscard]] virtual std::shared_ptr<const signed_spending> spending() const = 0;
  /// Charges what this host has signed before, if the ledger lacks it. Returns the steps.
  virtual std::uint64_t recover(const signed_spending& claim) = 0;
  /// What another host has signed is kept with this host's ledger.
  virtual void keep_spending_of(const std::string& host, const signed_spending& claim) = 0;
  [[nodiscard]] virtual std::vector<signed_spending> kept_spending_of(
      const std::string& host) const = 0;
};

[[nodiscard]] std::string encode_spending(const spending_notice& notice);
/// Any bytes give a notice within the limits, whose ledgers can be read, or none.
[[nodiscard]] std::optional<spending_notice> decode_spending(std::string_view bytes);

[[nodiscard]] signed_spending sign_spending(signed_spending claim,
                                            const messages::signing_pair& key);
/// The peer id of the signer; empty if the signature is false.
[[nodiscard]] std::string signer_of_spending(const signed_spending& claim);

/// Keeps the largest claim for each ledger, and drops the oldest ledgers beyond the limits.
/// Returns whether `kept` has changed.
bool keep_spending(std::vector<signed_spending>& kept, const signed_spending& claim);

/// What a ledger that began with `known` must be charged for `claim`: nothing if `known` has all
/// that was spent, and otherwise all that may have been.
[[nodiscard]] std::vector<optimizers::gaussian_steps> lost_steps(
    const signed_spending& claim, const std::vector<optimizers::gaussian_steps>& known);

}  // namespace starling::actors
