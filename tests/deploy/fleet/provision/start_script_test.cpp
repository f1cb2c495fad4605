#include "deploy/fleet/provision/start_script.hpp"

#include <doctest/doctest.h>

#include <string>

#include "tests/deploy/fleet/sample_fleet.hpp"

using namespace starling::deploy;

namespace {

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("a host's script starts what a fleet would start there") {
  const testing::sample_fleet sample;
  auto f = sample.read();
  const auto ant = start_script(f, f.hosts[0]);
  CHECK(ant.starts_with("#!/bin/sh\n"));
  CHECK(has(ant, "|| STARLING=starling\n"));
  CHECK(has(ant,
            "exec \"$STARLING\" node swarm.yaml --as ant --key node.key --report report "
            "--set checkpoint.path=checkpoint \"$@\"\n"));
  CHECK(has(start_script(f, f.hosts[1]), "--ca authority.pem --metrics 127.0.0.1:9464"));
}

TEST_CASE("the program may have a blank in its name, or lie below the home folder there") {
  const testing::sample_fleet sample;
  auto f = sample.read();
  f.hosts[0].starling = "/opt/my star/ling";
  CHECK(has(start_script(f, f.hosts[0]), "STARLING='/opt/my star/ling'\n"));
  f.hosts[0].starling = "~/bin/starling";
  CHECK(has(start_script(f, f.hosts[0]), "STARLING=$HOME/bin/starling\n"));
  CHECK(has(start_script(f, f.hosts[0]), "exec \"$STARLING\" node "));
}
