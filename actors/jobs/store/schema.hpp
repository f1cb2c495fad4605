#pragma once

#include <cstdint>

#include "actors/jobs/store/database_driver.hpp"

namespace starling::actors {

inline constexpr std::int64_t job_store_version = 3;

/// Creates the tables in an empty database, or migrates an earlier version in one transaction. A
/// database of this version needs no write lock.
///
/// Throws: job_error; `failed` for a later version, which is left as it is.
void prepare_schema(database& sql);

}  // namespace starling::actors
