#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/exchange/buckets/bucket_collector.hpp"
#include "actors/exchange/buckets/bucket_keys.hpp"
#include "actors/exchange/buckets/bucket_peer.hpp"
#include "actors/exchange/buckets/bucket_rejections.hpp"
#include "actors/exchange/buckets/bucket_rows.hpp"
#include "actors/exchange/buckets/bucket_setup_driver.hpp"
#include "actors/exchange/buckets/bucket_summary.hpp"
#include "actors/exchange/buckets/bucket_words.hpp"

namespace starling::actors {

void register_secure(registry& into) {
  into.stage_rejections.add(features::reject_buckets);
  into.stage_warnings.add(features::warn_with_buckets);
  into.add_buckets = add_buckets;
  into.announced_bucket_means = announced_bucket_means;
  into.honest_bucket_means = honest_bucket_means;
  into.update_for_bucket_mean = update_for_bucket_mean;
  into.mask_leaf = [](messages::node_id id,
                      registry::shared_plan run) -> std::unique_ptr<leaf_mask_stage> {
    return std::make_unique<bucket_member>(id, std::move(run));
  };
  into.mask_peer = [](messages::node_id id,
                      registry::shared_plan run) -> std::unique_ptr<peer_mask_stage> {
    return std::make_unique<bucket_peer>(id, std::move(run));
  };
  into.unmask = [](registry::shared_plan run) -> std::unique_ptr<unmask_stage> {
    return std::make_unique<bucket_collector>(std::move(run));
  };
  into.before_adversaries.add([](plan& run) {
    if (run.buckets) settle_bucket_model(run);
  });
  into.before_run.add([](plan& run, const run_settings& settings) {
    if (run.secure_keys && settings.host)
      run.secure_keys->use_host_identity(modules().identity_of(*settings.host));
  });
  into.before_snapshots.add([](plan& run) {
    if (run.secure_keys) run.secure_keys->simulate();
  });
  into.snapshot.add([](const plan& run, archive& a) {
    if (run.secure_keys) a(*run.secure_keys);
  });
  into.checkpoint_notes.add([](const plan& run, std::map<std::string, std::string>& notes) {
    if (run.weighted_sums && !(run.presence && run.presence->has_unweighted_sums))
      notes[weighted_sums_note] = "yes";
    if (run.buckets && !clips_updates(run)) notes[unclipped_sums_note] = "yes";
  });
  into.round_closed.add([](const plan& run, round_report&, std::optional<stop_reason>& stop) {
    if (run.counters->bucket_values_clipped > 0 && !clips_updates(run))
      stop = stop_reason::node_failed;
  });
  into.summarise.add([](const plan& run, run_result& result) {
    if (!run.buckets) return;
    result.secure_aggregation = summarise_buckets(run);
    for (auto& warning : bucket_warnings(run))
      result.warn(run_cause::sums_inexact, std::move(warning));
    if (run.counters->bucket_values_clipped == 0) return;
    result.warn(run_cause::sums_clipped, clipping_failure(run));
    if (clips_updates(run)) return;
    result.stopped_by = stop_reason::node_failed;
    result.detail = clipping_failure(run);
  });
}

}  // namespace starling::actors
