#pragma once

#include "messages/types/storage/block_pool.hpp"

namespace starling::actors {

/// Asks Linux for huge pages under a large tensor, which saves 511 of 512 page faults, and returns
/// its pages when it is freed, which the allocator would often keep.
messages::block_pool::page_advice huge_page_advice();

}  // namespace starling::actors
