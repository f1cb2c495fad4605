#pragma once

#include <cstdint>
#include <string>
#include <vector>

// What /proc says of a process, which is named by its number or as "self". Of one that has ended,
// all is 0 or empty.

namespace starling::actors {

std::uint64_t resident_bytes(const std::string& process);
/// Since it has executed its program. getrusage would count the parent's before that, too.
std::uint64_t peak_resident_bytes(const std::string& process);
/// A page that n processes share counts 1/n. Cost: a walk through its pages.
std::uint64_t proportional_bytes(const std::string& process);

std::string parent_of_process(const std::string& process);
std::vector<std::string> children_of_process(const std::string& process);

}  // namespace starling::actors
