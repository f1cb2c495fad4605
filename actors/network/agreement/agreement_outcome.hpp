#pragma once

#include <string>

#include "actors/network/agreement/host_table.hpp"

namespace starling::actors {

/// Why the model of `record` cannot count as the one model of a mesh; empty where it can.
std::string lack_of_support(const plan& run, const host_table& hosts, const agreed_record& record);

/// Adds the record with its signatures, the largest epsilon, and warnings about sites.
void add_record(const plan& run, const host_table& hosts, const agreed_record& record,
                run_result& result);

}  // namespace starling::actors
