// A sample of the pairs of features on two hosts: two threads of this process, over loopback.

#include <array>
#include <cmath>
#include <future>

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/library/training.hpp"
#include "messages/security/keys.hpp"
#include "tests/simulation/pair_runs.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace pair_matrix;

namespace {

/// Two loopback addresses that were free a moment ago.
std::array<std::string, 2> free_addresses() {
  const std::array sockets{::socket(AF_INET, SOCK_STREAM, 0), ::socket(AF_INET, SOCK_STREAM, 0)};
  std::array<std::string, 2> addresses;
  for (std::size_t i = 0; i < sockets.size(); ++i) {
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof at;
    REQUIRE(::bind(sockets[i], reinterpret_cast<sockaddr*>(&at), size) == 0);
    REQUIRE(::getsockname(sockets[i], reinterpret_cast<sockaddr*>(&at), &size) == 0);
    addresses[i] = "127.0.0.1:" + std::to_string(ntohs(at.sin_port));
  }
  for (const int one : sockets) ::close(one);
  return addresses;
}

std::array<run_result, 2> run_on_two_hosts(swarm_options o, const actors::plug_ins& own) {
  const support::scratch_folder folder;
  for (const auto& address : free_addresses()) {
    const bool first = o.hosts.list.empty();
    const auto seeds = deploy::fresh_seeds();
    const messages::identity self(seeds.signing, seeds.agreement);
    o.hosts.list.push_back({.name = first ? "a" : "b",
                            .address = address,
                            .nodes = first ? o.nodes - 3 : 3,
                            .peer = messages::to_hex(self.id().bytes())});
    REQUIRE(deploy::write_key_files(folder.path() / o.hosts.list.back().name, seeds, false) == "");
  }
  o.rounds.deadline = std::chrono::minutes(1);  // a loaded machine must not cut a round short
  const auto start = [&](const std::string& name) {
    return std::async(std::launch::async, [&, name] {
      return training(o, own, {})
          .as_host(name, {.key = (folder.path() / name).string()})
          .threads(1)
          .on_news([](const run_news&) {})
          .run();
    });
  };
  auto a = start("a");
  auto b = start("b");
  return {a.get(), b.get()};
}

const feature& feature_named(const std::string& name) {
  const auto& list =
      std::ranges::count(topologies, name, &feature::name) > 0 ? topologies : features;
  const auto found = std::ranges::find(list, name, &feature::name);
  REQUIRE(found != list.end());
  return *found;
}

}  // namespace

TEST_CASE("pairs on two hosts end with the bits of one process" * doctest::test_suite("slow")) {
  for (const char* names : {"star,clients,median",
                            "mesh,clients,nesterov",
                            "star,sample,scaffold",
                            "star,compression,krum",
                            "star,adamw,fragments",
                            "star,particles,retire",
                            "mesh,vote,sign_flip",
                            "mesh,foolsgold,batch_norm",
                            "mesh,overlap,yogi",
                            "mesh,shards,yogi",
                            "mesh,shards,clients",
                            "mesh,personal,label_flip",
                            "mesh,by_loss,non_iid",
                            "hierarchy,centered,fedprox",
                            "hierarchy,supporting_python,fedprox",
                            "star,python,yogi",
                            "mesh,pretrained,nesterov",
                            "mesh,ppo,median",
                            "star,dqn,compression",
                            "hierarchy,td_lambda,label_flip",
                            "mesh,decision_transformer,shards"}) {
    pair_case one;
    for (const auto& name : split_at(names, ",")) one.push_back(&feature_named(name));
    if (!selected(one)) continue;
    INFO(name_of(one));
    const auto options = options_of(*settings_of(one)).value();
    const auto own = plug_ins_of(options, *settings_of(one));
    const auto alone =
        training(options, own, {}).virtual_time().on_news([](const run_news&) {}).run();
    const auto hosts = run_on_two_hosts(options, own);
    for (const auto& host : hosts) {
      CHECK_MESSAGE(host.stopped_by == stop_reason::rounds_done, host.detail);
      CHECK(std::isfinite(host.loss));
      CHECK(host.metrics.size() == alone.metrics.size());
    }
    CHECK(hosts[0].model_hash == alone.model_hash);
  }
}
