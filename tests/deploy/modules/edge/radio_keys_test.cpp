#include <doctest/doctest.h>

#include "deploy/config/lasting_keys.hpp"
#include "deploy/config/swarm_file.hpp"

namespace deploy = starling::deploy;

namespace {

auto read_agent(const std::string& fields) {
  return deploy::read_swarm_text("radio: {agents: [{name: a, " + fields + "}]}\n", "f.yaml", "/");
}

}  // namespace

TEST_CASE("an agent without connection settings is written as release 0.2.0 wrote it") {
  const auto file = read_agent("port: native");
  REQUIRE(file);
  const auto text = to_yaml(file->options, deploy::lasting_keys(file->options));
  CHECK(text.substr(text.find("radio:")) ==
        "radio:\n  agents: [{name: a, port: native, profile: embedded_min, public_key: \"\", "
        "samples: streamed, arithmetic: f32, coding: int8, top_k: 0, drift: 0.02, lies: false, "
        "reboots_in: 0, silent_from: 0, link: wire, data_rate: 0, mtu: 247, interval: 30ms, "
        "parity: reed_solomon, watts: 0.1, loss: 0, load: 0, snr_db: 10, adaptive: false, gap: 0s, "
        "gap_every: 1min}]\n");
}

TEST_CASE("the connection settings of an agent survive writing and reading") {
  const auto rewritten = [](const std::string& fields) {
    const auto file = read_agent(fields);
    REQUIRE(file);
    const auto again = deploy::read_swarm_text(deploy::to_yaml(file->options), "f.yaml", "/");
    REQUIRE(again);
    return again->options.radio.agents.at(0);
  };
  CHECK(rewritten("port: /dev/ttyUSB0, baud: 9600").baud == 9600);
  const auto agent = rewritten(
      "port: 'mqtts://h:1/v3/a@t/devices/d', link: lora, network_server: things_stack, f_port: 9");
  CHECK(agent.network_server == starling::link::network_server::things_stack);
  CHECK(agent.f_port == 9);
}

TEST_CASE("a connection setting that would have no effect is rejected") {
  CHECK_FALSE(read_agent("port: native, link: ble, baud: 9600"));
  CHECK_FALSE(read_agent("port: 'mqtt://h:1/a', f_port: 9"));
  CHECK_FALSE(read_agent("port: native, link: lora, network_server: chirpstack"));
  CHECK_FALSE(read_agent("port: 'mqtt://h:1/v3/a/devices/d', network_server: things_stack"));
}
