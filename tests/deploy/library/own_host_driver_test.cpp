#include "deploy/library/own_host_driver.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <future>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/library/whole_run.hpp"
#include "messages/security/octets.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

namespace {

/// Two hosts, a and b, that meet in shared memory.
swarm_options two_hosts_in(const support::scratch_folder& folder) {
  swarm_options o;
  o.nodes = 2;
  o.topology = topology::mesh{};
  o.model = model::softmax{};
  o.data = dataset::digits{.samples = 100, .side = 8};
  for (const std::string name : {"a", "b"}) {
    const auto seeds = deploy::fresh_seeds();
    REQUIRE(deploy::write_key_files(folder.path() / name, seeds, false).empty());
    const messages::identity keys(seeds.signing, seeds.agreement);
    const auto address = "shm:///" + folder.path().filename().string() + name;
    o.hosts.list.push_back({name, address, 1, messages::to_hex(keys.id().bytes())});
  }
  return o;
}

/// Runs both until each has had news of the attestation, and returns that: of a, then of b.
std::vector<std::string> news_of_veto_by(const std::string& strict) {
  const support::scratch_folder folder;
  const auto options = two_hosts_in(folder);
  std::mutex turn;
  std::vector<std::string> news(2);
  std::atomic<bool> stop{false};
  const auto host = [&](std::size_t i) {
    const auto& name = options.hosts.list[i].name;
    deploy::run_wishes wishes;
    wishes.host = {.name = name, .key = (folder.path() / name).string()};
    if (name == strict) {
      wishes.host->attest = [](const auto&) { return std::optional<std::string>("no TPM quote"); };
    }
    wishes.on_news = [&, i](const run_news& one) {
      const std::scoped_lock lock(turn);
      if (!one.host.empty() && news[i].empty()) news[i] = one.text;
      if (!news[0].empty() && !news[1].empty()) stop = true;
    };
    actors::run_settings settings;
    settings.threads = 1;
    settings.interrupt = &stop;
    return deploy::whole_run(options, {}, wishes).run(settings).result.rounds;
  };
  auto first = std::async(std::launch::async, host, 0U);
  CHECK(host(1) == 0);
  CHECK(first.get() == 0);
  return news;
}

}  // namespace

TEST_CASE("own host: both sides get the reason for a failed attestation as news") {
  CHECK(news_of_veto_by("a") ==
        std::vector<std::string>{
            "host b: is rejected, its attestation failed: no TPM quote",
            "host a: rejects this host, whose attestation failed: no TPM quote"});
  CHECK(
      news_of_veto_by("b") ==
      std::vector<std::string>{"host b: rejects this host, whose attestation failed: no TPM quote",
                               "host a: is rejected, its attestation failed: no TPM quote"});
}
