#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "messages/vocabulary/fields.hpp"

namespace starling {

/// One host's part in a run.
struct site_record {
  std::string host{};
  std::string peer{};        ///< Its peer id, or the invitation of a guest slot.
  std::uint64_t rounds = 0;  ///< In which an update of its nodes was accepted.
  /// "finished", "absent", or "older release": it took part without the promises.
  std::string state{};
  std::string model_hash{};  ///< Only where the hosts' models differ by design.

  static constexpr auto name = "site_record";
  static constexpr auto fields(auto& self) {
    return std::tie(self.host, self.peer, self.rounds, self.state, self.model_hash);
  }
  bool operator==(const site_record&) const = default;
};

/// What the hosts sign at the end of a run; see docs/protocols/agreement.md.
struct agreed_record {
  std::string run_id{};
  std::string model_hash{};  ///< Empty where the hosts' models differ by design.
  std::uint64_t rounds = 0;
  std::uint64_t best_round = 0;
  std::uint8_t stopped_by = 0;  ///< A `stop_reason`.
  std::string protections{};
  messages::real epsilon{};  ///< The largest of any host; 0 without privacy.
  std::vector<site_record> sites{};

  static constexpr auto name = "result_record";
  static constexpr auto fields(auto& self) {
    return std::tie(self.run_id, self.model_hash, self.rounds, self.best_round, self.stopped_by,
                    self.protections, self.epsilon, self.sites);
  }
  bool operator==(const agreed_record&) const = default;
};

struct signed_result {
  struct signature {
    std::string host;
    std::string value;  ///< The public key and then the signature, in hexadecimal.
  };

  agreed_record record{};
  std::vector<signature> signatures{};
  std::vector<std::string> dissenters{};  ///< The hosts that have signed for another model.
};

}  // namespace starling
