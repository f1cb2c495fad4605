#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "messages/security/registration.hpp"

namespace starling::actors {

/// The names behind "invited by"; empty for other hosts.
std::vector<std::string> inviters_of(const host_options& host);

/// One sentence that says why a seat cannot be; empty: it can, or it is none.
std::string refuse_seat(const swarm_options& o, const host_options& host);

/// The peer that may take this seat now, by the registration that it shows: 64 hexadecimal digits.
std::optional<std::string> guest_for(const swarm_options& o, const host_options& seat,
                                     const messages::registration& shown, std::int64_t now);

}  // namespace starling::actors
