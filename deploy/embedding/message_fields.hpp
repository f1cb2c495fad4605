#pragma once

#include <string_view>
#include <tuple>
#include <utility>

#include "actors/core/reports/program_outcome.hpp"
#include "deploy/embedding/swarm_actor.hpp"
#include "optimizers/core/metrics/fleet_replay.hpp"

// The fields of the public messages and of all that they hold. Each list names every member in
// order, so it does not compile once its struct has gained one.

namespace starling::deploy {

// NOLINTBEGIN(*-macro-*)
#define STARLING_FIELDS(Type, ...)                                           \
  inline auto named_fields(Type& message) {                                  \
    auto& [__VA_ARGS__] = message;                                           \
    return std::pair(std::string_view(#__VA_ARGS__), std::tie(__VA_ARGS__)); \
  }
// NOLINTEND(*-macro-*)

STARLING_FIELDS(round_model, round, parameters)
STARLING_FIELDS(added_nodes, first, round)
STARLING_FIELDS(fit_result, parameters, measured)
STARLING_FIELDS(optimizers::measurement, examples, metrics, sums)
STARLING_FIELDS(trainer_request::fit, node, model)
STARLING_FIELDS(trainer_request::evaluate, node, model)
STARLING_FIELDS(swarm_request::add_nodes, count)
STARLING_FIELDS(swarm_request::remove_node, node)
STARLING_FIELDS(swarm_event::round_closed, report)
STARLING_FIELDS(swarm_event::finished, result)

STARLING_FIELDS(round_report, round, loss, accuracy, loss_min, loss_max, accuracy_min, accuracy_max,
                loss_median, diversity, positions, evaluations, train_loss, accepted, refused,
                counted, failed, guarantee_lost, committed, term, live_nodes, seconds, bytes,
                metrics, epsilon, seeded_noise, live_elsewhere, bytes_encoded, hosts, reinforcement,
                run_id, verdicts, used, silent, examples, slowest_host, search)
STARLING_FIELDS(run_result, name, seed, nodes, rounds, stopped_by, detail, best_round, loss,
                accuracy, accuracy_min, backdoor_success, held_out, metrics, samples, seconds,
                virtual_seconds, samples_per_second, bytes_sent, restarts, peak_rss_bytes,
                model_hash, trace_hash, per_round, refused_by_peer, counted, adversaries, audit,
                audit_left_out, guarantee_lost_in, reputation, model, between_hosts, claims_checked,
                personal, agents, host, groups, bytes_encoded, privacy, secure_aggregation, program,
                reinforcement, replay, run_id, warnings, rule, model_scope, agreed, sites,
                diagnosis, verdicts_by_peer, examples, causes, failure, swarm_model, sums, stages,
                search, script_peak_rss_bytes, generated, finished_elsewhere, host_model,
                lacks_agreement)
STARLING_FIELDS(search_counts, evaluations, failed, checks, budget)
STARLING_FIELDS(search_outcome, counts, point, constraints, is_feasible, best_evaluation,
                improvements, journal, variables, constraint_names)
STARLING_FIELDS(search_outcome::coordinate, name, value, range)
STARLING_FIELDS(search_outcome::constraint, name, value)
STARLING_FIELDS(search_outcome::improvement, evaluation, value)
STARLING_FIELDS(stage_summary, node, pipeline, part, first_block, blocks, parameters, micro_batches,
                rounds_skipped, busy_seconds, idle_seconds, part_hash)
STARLING_FIELDS(summed_array, shape, values)
STARLING_FIELDS(agreed_model, parameters, hash, loss, accuracy, hosts, examples)
STARLING_FIELDS(attribution, cause, subject)
STARLING_FIELDS(audit_record, what, round, by, peer, why, rule, measured, limit, detail)
STARLING_FIELDS(counted_node, share, equal, weighted)
STARLING_FIELDS(counted_run, mean, rounds_each, over_rounds)
STARLING_FIELDS(node_group, name, first, count)
STARLING_FIELDS(personal_result, name, node, examples, loss, accuracy, joint_loss, joint_accuracy,
                model, metrics, sums)
STARLING_FIELDS(privacy_summary, epsilon, delta, budget, unit, noise_multiplier, sample_rate, clip,
                steps, shared_noise, seeded, public_test_set, history, omits_start)
STARLING_FIELDS(secure_aggregation_summary, protection, buckets, sums, missing, dropouts,
                values_clipped, packets_rejected)

STARLING_FIELDS(held_out_figures, examples, labels, confusion, rmse, errors, deviation, members,
                positive, threshold, curve, best_f1)
STARLING_FIELDS(held_out_figures::label, name, examples, right, auc, average_precision)
STARLING_FIELDS(held_out_figures::quantile, share, error)
STARLING_FIELDS(held_out_figures::member, name, examples, right, rmse, loss)
STARLING_FIELDS(held_out_figures::operating_point, threshold, precision, recall)

STARLING_FIELDS(signed_result, record, signatures, dissenters)
STARLING_FIELDS(signed_result::signature, host, value)
STARLING_FIELDS(agreed_record, run_id, model_hash, rounds, best_round, stopped_by, protections,
                epsilon, sites)
STARLING_FIELDS(site_record, host, peer, rounds, state, model_hash)

STARLING_FIELDS(program_outcome, hash, file, sites, sites_here, has_centre, masked, noise, outputs,
                results_text, results_json, factors, reader)
STARLING_FIELDS(program_site_outcome, name, numbers_sent, outputs)
STARLING_FIELDS(optimizers::onnx_tensor, shape, numbers, wholes, whole, doubles, exact)

STARLING_FIELDS(optimizers::fleet_replay, arena, before, after)
STARLING_FIELDS(optimizers::recorded_trip, first_step, path, outcome)
STARLING_FIELDS(optimizers::robot::point, x, y)

#undef STARLING_FIELDS

}  // namespace starling::deploy
