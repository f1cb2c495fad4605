#pragma once

#include <cstddef>
#include <vector>

#include "actors/core/compatibility/table.hpp"

// How many updates one aggregation gets, and which defences need more. The functions that take a
// conflict are `refine` functions of the table.

namespace starling::actors {

/// How many updates each aggregating node expects when all nodes but the observers take part.
std::vector<std::size_t> updates_expected(const topology& graph, const round_roster& roster);

/// What the graph and the options of a plan offer to a rule.
rule_terms terms_of(const plan& run);

/// The most updates that any aggregation of the run gets.
std::size_t updates_max(const swarm_facts& facts);

/// A rule's precondition (n ≥ 2 f + 3, a trusted update, weights) can fail in some round.
bool rule_precondition_fails(const swarm_facts& facts, conflict& found);
/// A rule never gets enough updates to tell one from the others.
bool rule_cannot_compare(const swarm_facts& facts, conflict& found);
/// A rule or a step before it is configured to exclude nobody.
bool rule_excludes_nobody(const swarm_facts& facts, conflict& found);
/// For a run that begins; one that was stored goes on with a warning.
/// Throws: invalid_swarm if `rule_excludes_nobody`.
void require_byzantine_count(const swarm_facts& facts);
/// For a run that begins. Throws: invalid_swarm if it may lose its quorum without any fault.
void require_progress(const plan& run);
/// A swarm optimizer has a rule that reads parameters.
bool rule_mixes_points(const swarm_facts& facts, conflict& found);
bool detector_cannot_compare(const swarm_facts& facts, conflict& found);
/// The rule needs all updates, so none can be dropped before it.
bool no_update_to_spare(const swarm_facts& facts, conflict& found);
/// No aggregation gets `Minimum` updates.
template <std::size_t Minimum>
bool fewer_updates_than(const swarm_facts& facts, conflict& found);

/// Whether the first rule or a later one has this property.
bool any_rule(const swarm_facts& facts, bool (aggregation::rule::*property)() const);

}  // namespace starling::actors
