#include "actors/exchange/buckets/bucket_rejections.hpp"

#include <algorithm>
#include <initializer_list>
#include <string>

#include "actors/core/aggregator/downlink_choice.hpp"
#include "actors/core/compatibility/features.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "aggregation/secure/fixed_point_scale.hpp"

namespace starling::actors::features {

namespace {

constexpr feature secure_sums{"secure_aggregation.enabled",
                              [](facts f) { return f.options.secure_aggregation.enabled; }};
constexpr feature no_secure_sums{"secure_aggregation.enabled: false",
                                 [](facts f) { return !secure_sums.holds(f); }};

void exclude_from_buckets(std::vector<incompatibility>& rows, std::initializer_list<feature> others,
                          std::string_view reason, std::string_view remedy = "remove either") {
  for (const feature& other : others) rows.push_back({secure_sums, other, reason, remedy});
}

std::string terms_text(const aggregation::bucket_terms& terms) {
  return "buckets of " + std::to_string(terms.size) + ", threshold " +
         std::to_string(terms.threshold) + " and " + std::to_string(terms.colluders_max) +
         (terms.colluders_max == 1 ? " colluder" : " colluders");
}

bool names_an_attack(facts f) {
  const auto* flip = std::get_if<attack::sign_flip>(&f.options.adversaries.how);
  return flip == nullptr || flip->scale != attack::sign_flip{}.scale;
}

bool quorum_is_all_buckets(facts f) {
  const auto& groups = f.run.groups;
  if (!groups || f.run.graph->aggregators() != 1) return false;
  const auto drawn = static_cast<double>(groups->drawn(f.options.rounds.sample));
  return drawn * (1 - f.options.rounds.quorum) < 1 - 1e-9;
}

bool terms_are_insecure(facts f, conflict& found) {
  const auto terms = bucket_terms_of(f.options);
  const auto problem = aggregation::terms_problem(terms);
  if (!problem) return false;
  const auto& given = f.options.secure_aggregation;
  if (given.colluders) found.key = "secure_aggregation.colluders";
  if (given.bucket_size) found.key = "secure_aggregation.bucket_size";
  if (given.threshold) found.key = "secure_aggregation.threshold";
  found.other = terms_text(terms);
  found.reason = *problem;
  return true;
}

bool a_bucket_is_too_small(facts f, conflict& found) {
  const auto& layout = *f.run.buckets;
  for (std::size_t bucket = 0; bucket < layout.count(); ++bucket) {
    const auto terms = layout.terms(bucket);
    if (terms.size >= terms.threshold) continue;
    const auto size = std::to_string(bucket_terms_of(f.options).size);
    found.other = "swarm.nodes: " + std::to_string(f.options.nodes) + " in buckets of " + size;
    found.reason = "the bucket of node " + std::to_string(layout.members(bucket).front().value) +
                   " has only " + std::to_string(terms.size) + " of the " +
                   std::to_string(terms.threshold) + " members that the threshold needs";
    found.remedy = hierarchy.holds(f) ? "give each aggregator a multiple of " + size + " nodes"
                                      : "use a multiple of " + size + " nodes";
    if (!hierarchy.holds(f) && f.options.nodes <= aggregation::bucket_size_max) {
      found.remedy += ", or secure_aggregation.bucket_size: " + std::to_string(f.options.nodes);
    }
    return true;
  }
  return false;
}

/// Null where the swarm lists no hosts.
const host_options* host_with(const swarm_options& options, messages::node_id node) {
  std::size_t end = 0;
  for (const auto& host : options.hosts.list) {
    end += host.nodes;
    if (node.value < end) return &host;
  }
  return nullptr;
}

bool a_host_fills_two_places(facts f, conflict& found) {
  const auto& layout = *f.run.buckets;
  for (std::size_t bucket = 0; bucket < layout.count(); ++bucket) {
    const auto members = layout.members(bucket);
    for (std::size_t i = 1; i < members.size(); ++i) {
      const auto* host = host_with(f.options, members[i]);
      if (host == nullptr || host != host_with(f.options, members[i - 1])) continue;
      const auto most = std::ranges::min(layout.per_aggregator());
      found.reason = "nodes " + std::to_string(members[i - 1].value) + " and " +
                     std::to_string(members[i].value) + " of " + host->name +
                     " would share a bucket, and a host knows the secrets of all its nodes";
      found.remedy = "give a host at most " + std::to_string(most) +
                     (most == 1 ? " node" : " nodes") + ", one for each bucket of its aggregator";
      return true;
    }
  }
  return false;
}

/// A bucket is one row, and one liar spoils it.
bool too_few_buckets(facts f, conflict& found) {
  const auto& counts = f.run.live.terms.heard;
  if (counts.empty()) return false;
  const auto fewest = *counts.begin();
  std::vector<messages::round_number> rounds{{1}};
  for (const auto& change : f.options.aggregation.changes) rounds.push_back(change.round);
  for (const auto round : rounds) {
    const auto rule = f.run.live.rules->at(round);
    const auto liars = rule->byzantine(fewest);
    const auto needed = std::max(2 * liars + 1, rule->make()->contributions_min(liars));
    if (fewest >= needed) continue;
    const auto size = bucket_terms_of(f.options).size;
    found.other = "aggregation.rule: " + rule->name + " and byzantine " + std::to_string(liars);
    found.reason = "a Byzantine node spoils its whole bucket, so the rule needs " +
                   std::to_string(needed) + " buckets in each aggregation, and it may get only " +
                   std::to_string(fewest);
    found.remedy = "let each aggregation receive " + std::to_string(needed * size) +
                   " nodes in buckets of " + std::to_string(size) +
                   (hierarchy.holds(f) ? " or that many aggregators" : "") +
                   ", or use aggregation.rule: mean";
    return true;
  }
  return false;
}

/// Whether whoever unmasks a bucket is also one of its members.
bool member_unmasks(facts f) {
  if (!f.tree) return true;
  const auto& hosts = f.options.hosts.list;
  const auto aggregates = [](const host_options& host) {
    return host.role != host_role::contributor && host.role != host_role::observer;
  };
  if (std::ranges::none_of(hosts, aggregates)) return !hosts.empty() && hosts.front().nodes > 0;
  return std::ranges::any_of(hosts, [&](const auto& h) { return aggregates(h) && h.nodes > 0; });
}

void reject_bucket_rounds(std::vector<incompatibility>& rows) {
  exclude_from_buckets(rows, {sparse_peers}, "the members of a bucket need one common model",
                       "use a star, a hierarchy or a mesh");
  exclude_from_buckets(rows,
                       {{"rounds.mode other than synchronous",
                         [](facts f) { return f.options.rounds.mode != round_mode::synchronous; }}},
                       "the members of a bucket take each step together",
                       "use rounds.mode: synchronous");
  exclude_from_buckets(
      rows,
      {{"topology.kind: mesh without a vote", [](facts f) { return !f.tree && !f.run.votes(); }}},
      "masks cancel only among nodes that have agreed on one model", "set coordination.mode: vote");
  exclude_from_buckets(rows, {searching}, "the points of an objective are compared, not summed");

  exclude_from_buckets(rows, {agents}, "firmware cannot mask its updates");
  exclude_from_buckets(rows,
                       {{"population.spawn, population.retire or population.move",
                         [](facts f) {
                           const auto& events = f.options.population;
                           return !events.spawn.empty() || !events.retire.empty() ||
                                  !events.move.empty();
                         }}},
                       "the members of a bucket are fixed");
  exclude_from_buckets(rows,
                       {compression,
                        compression_down,
                        {"hosts.compression other than none, lz4 and zstd",
                         [](facts f) { return hosts_compress_lossily(f.options); }}},
                       "masks cancel only if every word and every model arrives exactly");
  exclude_from_buckets(rows,
                       {fragments,
                        overlap,
                        {"exchange.shards: on",
                         [](facts f) { return f.options.exchange.shards == shard_mode::on; }}},
                       "a bucket sums whole changes of the current model");
  exclude_from_buckets(rows, {fednova}, "it weighs each update by its node's examples and steps");
}

void reject_bucket_defences(std::vector<incompatibility>& rows) {
  exclude_from_buckets(
      rows,
      {{"aggregation.detect, aggregation.reputation, or weights by reputation or topology",
        [](facts f) { return f.options.aggregation.keeps_reputations(); }}},
      "it would blame a Byzantine node's bucket mates, because only their mean is seen",
      "use a robust aggregation.rule alone");
  exclude_from_buckets(rows,
                       {{"aggregation.rule that needs a trusted update or a score",
                         [](facts f) {
                           return any_rule(f, &aggregation::rule::needs_trusted) ||
                                  any_rule(f, &aggregation::rule::chooses_by_score);
                         }}},
                       "no single node's update or score is seen",
                       "use a rule such as median or trimmed_mean");
  rows.push_back(
      {{"secure_aggregation.range or privacy.shared_noise",
        [](facts f) {
          return f.options.secure_aggregation.range || f.options.privacy.shared_noise;
        }},
       {"privacy.unit: member", [](facts f) { return f.options.privacy.protects_members(); }},
       "privacy.clip decides the scale, and the root adds all the noise",
       "remove it"});
  exclude_from_buckets(
      rows,
      {{"adversaries.in_every_draw", [](facts f) { return f.options.adversaries.in_every_draw; }}},
      "rounds.sample draws whole buckets");
  rows.push_back({{"adversaries.in_bucket: whole_sum",
                   [](facts f) {
                     return f.options.adversaries.count > 0 &&
                            f.options.adversaries.in_bucket == bucket_attack::whole_sum;
                   }},
                  as_host,
                  "it needs the updates of the bucket mates, so it works in one process only",
                  "use starling run, or random_words"});
  rows.push_back(
      {{"adversaries.in_bucket: random_words",
        [](facts f) { return f.options.adversaries.in_bucket == bucket_attack::random_words; }},
       {"adversaries.attack, adversaries.scale", names_an_attack},
       "the random words replace the attack",
       "remove either"});
}

void reject_bucket_numbers(std::vector<incompatibility>& rows) {
  rows.push_back({secure_sums,
                  {"insecure bucket terms", [](facts) { return true; }},
                  "a bucket of s members with threshold t and c colluders needs t ≤ s, "
                  "2t > s + c and t − c ≥ 2",
                  "change secure_aggregation.bucket_size, threshold or colluders",
                  terms_are_insecure});
  rows.push_back(
      {secure_sums,
       {"swarm.nodes that leaves a bucket below the threshold", [](facts) { return true; }},
       "that bucket could never be unmasked",
       "use a multiple of secure_aggregation.bucket_size",
       a_bucket_is_too_small});
  rows.push_back({secure_sums,
                  {"hosts.list", [](facts f) { return !f.options.hosts.list.empty(); }},
                  "a host knows the secrets of all its nodes, so no two of them may share a bucket",
                  "give a host at most one node for each bucket",
                  a_host_fills_two_places});
  exclude_from_buckets(rows,
                       {{"hosts.list with invited guests",
                         [](facts f) {
                           return std::ranges::any_of(f.options.hosts.list, [](const auto& host) {
                             return host.is_seat() && host.role != host_role::observer;
                           });
                         }}},
                       "bucket mates check each other's signatures against the swarm file",
                       "list the peer id of every host");
  rows.push_back({{"secure_aggregation.colluders: 0",
                   [](facts f) { return f.options.secure_aggregation.colluders == 0U; }},
                  {"a mesh, or nodes on a host that aggregates", member_unmasks},
                  "a member that unmasks its own bucket is a colluder",
                  "allow 1 colluder, or aggregate on a host without nodes"});
  rows.push_back({secure_sums,
                  {"fewer buckets than aggregation.rule needs", [](facts) { return true; }},
                  "a Byzantine node spoils its whole bucket, so f of them need 2 f + 1 buckets",
                  "use more nodes, or aggregation.rule: mean",
                  too_few_buckets});
  rows.push_back({secure_sums,
                  {"secure_aggregation.range outside 1e-20 to 1e20",
                   [](facts f) {
                     const auto range = f.options.secure_aggregation.range;
                     return range && !aggregation::fixed_point_scale::for_sum(1, *range);
                   }},
                  "it has no fixed-point scale",
                  "remove secure_aggregation.range"});
}

}  // namespace

void warn_with_buckets(std::vector<incompatibility>& rows) {
  rows.push_back({sampling,
                  {"secure_aggregation.enabled and few buckets",
                   [](facts f) {
                     const auto& groups = f.run.groups;
                     return groups && groups->drawn(f.options.rounds.sample) == groups->count;
                   }},
                  "it draws whole buckets, and this share rounds to all of them"});
  rows.push_back(
      {{"privacy.clip_quantile"},
       {secure_sums.text,
        [](facts f) { return secure_sums.holds(f) && f.options.privacy.clip_quantile > 0; }},
       "the root sees no update's norm, so privacy.clip stays fixed"});
  rows.push_back({{"rounds.quorum"},
                  {"secure_aggregation.enabled in a star with few buckets", quorum_is_all_buckets},
                  "it counts buckets, and this share rounds up to all of them"});
}

void reject_buckets(std::vector<incompatibility>& rows) {
  constexpr feature bucket_settings{
      "secure_aggregation.bucket_size, threshold, colluders or range", [](facts f) {
        const auto& given = f.options.secure_aggregation;
        return given.bucket_size || given.threshold || given.colluders || given.range;
      }};
  constexpr feature shared_noise{"privacy.shared_noise",
                                 [](facts f) { return f.options.privacy.shared_noise; }};
  constexpr feature in_bucket{"adversaries.in_bucket", [](facts f) {
                                return f.options.adversaries.in_bucket != bucket_attack::own_update;
                              }};
  for (const feature& setting : {bucket_settings, shared_noise, in_bucket}) {
    rows.push_back({setting, no_secure_sums, "updates would not be masked",
                    "set secure_aggregation.enabled: true"});
  }
  rows.push_back({{"secure_aggregation.range",
                   [](facts f) { return f.options.secure_aggregation.range.has_value(); }},
                  shared_noise,
                  "the grid of the noise then decides the scale",
                  "remove secure_aggregation.range"});
  reject_bucket_rounds(rows);
  reject_bucket_defences(rows);
  reject_bucket_numbers(rows);
}

}  // namespace starling::actors::features
