// Replaces the NAT traversal in a build with STARLING_NAT=OFF.

#include "transports/nat/nat_driver.hpp"

namespace starling::transports {

namespace {

constexpr const char* nat_left_out =
    "this build has no NAT traversal; configure it with -DSTARLING_NAT=ON";

}  // namespace

messages::result<std::unique_ptr<channel>, std::string> open_nat(
    const endpoint& /*to*/,
    channel_events /*events*/,  // NOLINT(performance-unnecessary-value-param): as declared
    const channel_options& /*options*/) {
  return messages::failure<std::string>{nat_left_out};
}

messages::result<std::unique_ptr<listener>, std::string> listen_nat(
    const endpoint& /*at*/,
    accept_callback /*accept*/,  // NOLINT(performance-unnecessary-value-param): as declared
    const channel_options& /*options*/) {
  return messages::failure<std::string>{nat_left_out};
}

}  // namespace starling::transports
