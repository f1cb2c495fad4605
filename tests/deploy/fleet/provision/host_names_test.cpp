#include "deploy/fleet/provision/host_names.hpp"

#include <doctest/doctest.h>

#include <string>

using namespace starling;
using namespace starling::deploy;

namespace {

std::string names(const std::string& address) {
  const auto found = names_of({"ant", address});
  if (!found) return found.error();
  std::string all;
  for (const auto& name : *found) all += name + ' ';
  return all;
}

}  // namespace

TEST_CASE("a host is looked for by what its address names") {
  CHECK(names("10.0.0.1:7600") == "10.0.0.1 ");
  CHECK(names("[fe80::1]:7600") == "fe80::1 ");
  CHECK(names("ant.example:7600") == "ant.example ");
  CHECK(names("wss://ant.example:443/swarm,udp://10.0.0.1:7600,ws://ant.example:80/") ==
        "ant.example 10.0.0.1 ");
  CHECK(names("shm:///ant").empty());
  CHECK(names("nat://198.51.100.1:7700").empty());  // that is the rendezvous
  CHECK(names("").empty());
}

TEST_CASE("an address that is none, or that no certificate can hold, is refused by name") {
  CHECK(names("10.0.0.1").starts_with("ant: "));
  CHECK(names("ämeise.example:7600").find("xn--") != std::string::npos);
}

TEST_CASE("certificates are needed by CAF beyond this machine and by wss") {
  const auto need = [](const std::string& address) {
    return need_certificates({{"ant", "127.0.0.1:7600"}, {"bee", address}});
  };
  CHECK(need("10.0.0.1:7600"));
  CHECK(need("shm:///a,wss://127.0.0.1:443/"));
  CHECK(need(""));  // it may turn out to be anywhere
  CHECK_FALSE(need("localhost:7601"));
  CHECK_FALSE(need("udp://10.0.0.1:7600"));
}
