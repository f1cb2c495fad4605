#pragma once

#include <string>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// The IP addresses and DNS names by which others look for a host, in the order of its address,
/// each once; none for shared memory and behind NAT.
///
/// Errors: a sentence where the address is none, or has a name that no certificate can hold.
messages::result<std::vector<std::string>, std::string> names_of(const host_options& host);

/// Whether the hosts need certificates: one is reached by CAF beyond this machine, or by wss.
/// An address that is none needs nothing.
bool need_certificates(const std::vector<host_options>& hosts);

}  // namespace starling::deploy
