starling_library(aggregation
  DEPENDS starling::messages)
target_link_libraries(starling_aggregation PRIVATE hwy::hwy)
# A fused multiply-add rounds once where two instructions round twice: without it the kernels
# give the same bits on every instruction set. The speed of their short loops would vary with the
# address that they are linked at.
set_source_files_properties(
  kernels/nearest_mean.cpp kernels/rank_mean.cpp kernels/rows.cpp kernels/selection_network.cpp
  kernels/squared_distances.cpp kernels/subset_sums.cpp kernels/sum_of_changes.cpp
  kernels/weighted_mean.cpp
  PROPERTIES COMPILE_OPTIONS "-ffp-contract=off;-falign-loops=64")

starling_modules(starling_aggregation)
