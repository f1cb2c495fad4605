starling_library(aggregation
  CORES
    rule.cpp
    secure/bucket_terms.cpp
    secure/fixed_point_scale.cpp
    secure/masks.cpp
    secure/secure_combiner.cpp
    secure/secure_keys.cpp
    secure/secure_member.cpp
    secure/secure_messages.cpp
    secure/secure_session.cpp
    secure/shamir.cpp
    catalogue/rules.cpp
    attacks/blind/gaussian.cpp
    attacks/blind/non_finite.cpp
    catalogue/attacks.cpp
    attacks/displacement.cpp
    attacks/omniscient/a_little_is_enough.cpp
    attacks/omniscient/colluding_cluster.cpp
    attacks/omniscient/honest_moments.cpp
    attacks/omniscient/inner_product.cpp
    attacks/omniscient/line_search.cpp
    attacks/omniscient/mimic.cpp
    attacks/omniscient/min_max.cpp
    attacks/omniscient/normal_quantile.cpp
    detection/detector.cpp
    detection/distance_detector.cpp
    detection/spectral_detector.cpp
    detection/spread.cpp
    gathering.cpp
    kernels/nearest_mean.cpp
    kernels/rank_mean.cpp
    kernels/rows.cpp
    kernels/selection_network.cpp
    kernels/squared_distances.cpp
    kernels/subset_sums.cpp
    kernels/weighted_mean.cpp
    reputation/book_text.cpp
    reputation/graph_trust.cpp
    reputation/reputation_book.cpp
    robust/before/arc.cpp
    robust/before/bucketing.cpp
    robust/before/clipping.cpp
    robust/before/composed.cpp
    robust/before/nnm.cpp
    robust/distance_based/bulyan.cpp
    robust/distance_based/krum.cpp
    robust/distance_based/krum_scores.cpp
    robust/best.cpp
    robust/claim_bounds.cpp
    robust/kept_values.cpp
    robust/mean.cpp
    robust/coordinate_wise/meamed.cpp
    robust/coordinate_wise/median.cpp
    robust/distance_based/centered_clipping.cpp
    robust/distance_based/geometric_median.cpp
    robust/distance_based/mda.cpp
    robust/distance_based/median_search.cpp
    robust/distance_based/minimum_diameter.cpp
    robust/distance_based/monna.cpp
    robust/coordinate_wise/phocas.cpp
    robust/distance_based/multi_krum.cpp
    robust/coordinate_wise/trimmed_mean.cpp
    robust/drawn_coordinates.cpp
    robust/spectral/covariance_filter.cpp
    robust/spectral/dnc.cpp
    robust/spectral/smea.cpp
    robust/spectral/symmetric_eigen.cpp
    robust/spectral/widest_spread.cpp
    robust/trust/cosines.cpp
    robust/trust/fltrust.cpp
    robust/trust/foolsgold.cpp
    robust/trust/mean_shift.cpp
    robust/trust/sign_guard.cpp
  DEPENDS starling::messages)
target_link_libraries(starling_aggregation PRIVATE hwy::hwy)
# A fused multiply-add rounds once where two instructions round twice: without it the kernels
# give the same bits on every instruction set. The speed of their short loops would vary with the
# address that they are linked at.
set_source_files_properties(
  kernels/nearest_mean.cpp kernels/rank_mean.cpp kernels/rows.cpp kernels/selection_network.cpp
  kernels/squared_distances.cpp kernels/subset_sums.cpp kernels/weighted_mean.cpp
  PROPERTIES COMPILE_OPTIONS "-ffp-contract=off;-falign-loops=64")

starling_modules(starling_aggregation)
