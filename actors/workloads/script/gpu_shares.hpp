#pragma once

#include <string>
#include <vector>

namespace starling::actors {

/// The entries of a value of CUDA_VISIBLE_DEVICES. As for CUDA, it ends at an empty or negative
/// one.
std::vector<std::string> gpus_in(const std::string& visible);

/// That value for each node. The shares are equal, because trainers multiply their batches by them.
/// With fewer GPUs than `nodes` × `ranks`, nodes take them in turn. Requires at least one GPU.
std::vector<std::string> gpu_shares(const std::vector<std::string>& gpus, std::size_t nodes,
                                    std::size_t ranks);

}  // namespace starling::actors
