#pragma once

#include "actors/federation/format/run_messages.hpp"
#include "optimizers/privacy/accounting/gaussian_steps.hpp"

namespace starling::actors::federation {

/// What a site's ledger holds of one data set.
struct ledger_state {
  double spent = 0;  ///< Epsilon.
  std::vector<optimizers::gaussian_steps> entries;

  bool operator==(const ledger_state&) const = default;
};

/// The steps of `claimed` that `held` lacks.
std::vector<optimizers::gaussian_steps> missing_steps(const ledger_state& held,
                                                      const ledger_state& claimed);

/// A site's signed statement of its ledger.
struct spending_claim {
  std::string site;
  std::string dataset;
  ledger_state ledger;
  std::string signer;
  json document;
  std::map<std::string, double> shares{};  ///< What the projects that have one had spent of it.

  static spending_claim read(const json& document);
  static spending_claim sign(const std::string& site, const std::string& dataset,
                             const ledger_state& ledger, const messages::identity& key,
                             const std::map<std::string, double>& shares = {});
};

/// All that sites are known to have spent, by the site's name and the data set. It only grows, so
/// whoever has it can show that a restored ledger is behind.
class spending_book {
 public:
  spending_book() = default;
  explicit spending_book(const std::vector<json>& stored);

  /// Returns whether the claim has steps that no earlier one had.
  bool add(spending_claim claim);
  /// The largest epsilon, and the most steps of each kind.
  [[nodiscard]] ledger_state claimed(const std::string& site, const std::string& dataset) const;
  /// The most that each project with a share is known to have spent at that site.
  [[nodiscard]] std::map<std::string, double> shares_at(const std::string& site,
                                                        const roster& members) const;
  [[nodiscard]] std::vector<json> documents() const;
  [[nodiscard]] std::vector<spending_message> messages() const;

 private:
  std::map<std::string, std::map<std::string, std::vector<spending_claim>>> claims_;
};

}  // namespace starling::actors::federation
