#include <doctest/doctest.h>

#include <fstream>

#include "deploy/config/swarm_file.hpp"
#include "deploy/library/swarm_builder.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

namespace {

/// Of a run with one agent, on a table with the labels 1 and 2 and inputs up to 39.
std::string warnings_for(const std::string& fields, const std::string& scale = "standard") {
  const support::scratch_folder folder;
  std::ofstream table(folder.path() / "rows.csv");
  table << "x,label\n";
  for (int i = 0; i < 40; ++i) table << i << ',' << 1 + i / 20 << '\n';
  table.close();
  const auto text =
      "swarm: {nodes: 1}\ntopology: {kind: star}\nrounds: {max: 2, deadline: 1min}\n"
      "model: {kind: softmax}\nstrategy: {kind: sgd, batch: 4}\ndata: {kind: csv, path: rows.csv, "
      "scale: " +
      scale + "}\nradio: {agents: [{name: lamp, port: native, " + fields + "}]}\n";
  std::string all;
  training(deploy::read_swarm_text(text, "test", folder.path()).value().options, {}, {})
      .virtual_time()
      .on_news([&](const run_news& news) {
        if (news.what == run_news::kind::warning) all += news.text + '\n';
      })
      .run();
  return all;
}

}  // namespace

TEST_CASE("a run warns of what its firmware agents would ignore or misread") {
  const auto has = [](const std::string& all, const char* words) {
    return all.find(words) != std::string::npos;
  };
  CHECK(warnings_for("link: ble, mtu: 50") == "");
  CHECK(has(warnings_for("mtu: 50"), "they describe BLE"));
  CHECK(has(warnings_for("data_rate: 3"), "they describe LoRa"));
  CHECK(has(warnings_for("link: wire", "none"), "from -4 to 4"));
  const auto own = warnings_for("samples: own, lies: true");
  CHECK(has(own, "the agent stays honest"));
  CHECK(has(own, "0 for '1', 1 for '2'"));
  CHECK(has(own, "data.scale does not reach"));
  CHECK(has(own, "contributed no update: lamp"));
}

TEST_CASE("a login in an agent's port is rejected without being repeated") {
  for (const std::string port :
       {"ssl://u:secret@127.0.0.1:1/x", "ws://127.0.0.1:1/x?password=secret"}) {
    const auto text =
        "topology: {kind: star}\nmodel: {kind: softmax}\ndata: {kind: digits, side: 8}\n"
        "radio: {agents: [{name: lamp, port: '" +
        port + "'}]}\n";
    CHECK_THROWS_WITH(
        training(deploy::read_swarm_text(text, "test", ".").value().options, {}, {}).run(),
        "lamp: port must not hold a login; a user and a password belong in radio.mqtt");
  }
}
