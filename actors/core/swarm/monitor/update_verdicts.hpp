#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "actors/core/reports/member_report.hpp"

namespace starling::actors {

/// Whether a rule or a reputation has rejected an update that its round had accepted.
constexpr bool is_exclusion(messages::refusal why) {
  return why == messages::refusal::outvoted || why == messages::refusal::quarantined ||
         why == messages::refusal::false_claim;
}

/// One record for each update. The steps of a rule may all judge the same update: of these, a
/// rejection stands before a lower weight, and that before a detector's flag.
std::vector<refused_proposal> one_verdict_each(std::span<const refused_proposal> records);

}  // namespace starling::actors
