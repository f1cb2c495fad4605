#include "actors/simulator/simulated_organiser.hpp"

#include "actors/simulator/hosts/simulated_machine.hpp"
#include "messages/text/hexadecimal.hpp"

namespace starling::actors {

simulated_organiser::simulated_organiser(swarm_options first) {
  append(std::move(first));
}

std::size_t simulated_organiser::change(const host_fault& what) {
  auto next = swarms_.back();
  auto& hosts = next.hosts.list;
  auto host = what.what == host_fault::kind::replace ? what.host : hosts.size() - 1;
  if (what.what == host_fault::kind::add) {
    ++host;
    hosts.push_back({.name = "new" + std::to_string(host),
                     .address = "127.0.0.1:" + std::to_string(7600 + host)});
    ++next.nodes;
  }
  hosts[host].peer =
      messages::to_hex(simulated_identity(next.seed, host, swarms_.size()).id().bytes());
  if (what.what == host_fault::kind::remove) {
    next.nodes -= hosts.back().nodes;
    hosts.pop_back();
  }
  append(std::move(next));
  return host;
}

void simulated_organiser::append(swarm_options next) {
  auto lists = *lists_;
  lists.all.push_back({.number = lists.all.size() + 1, .hosts = listed_hosts(next.hosts.list)});
  lists_ = std::make_shared<const host_lists>(std::move(lists));
  swarms_.push_back(std::move(next));
}

}  // namespace starling::actors
