// Hosts without rounds: a guest joins with a ticket, announces a file, and the hub fetches it.
//
// Run:    ./peers
// Prints: what the hub has fetched. The two hosts could as well be on two machines.

#include <chrono>
#include <iostream>
#include <string>

#include <starling/peer.hpp>

using namespace starling;

int main() {
  peer_host hub;
  const auto url = hub.listen("127.0.0.1:0");
  hub.subscribe("maps");

  peer_host scout({.ticket = hub.invite("scout")});
  scout.connect(url);
  const std::string map = "The east door sticks.";
  const auto id = scout.put(messages::bytes_of(map));
  scout.publish("maps", id.bytes());

  while (const auto event = hub.next_event(std::chrono::minutes(1))) {
    if (const auto* joined = std::get_if<peer_joined>(&*event))
      std::cout << "a " << joined->role << " has joined\n";
    if (const auto* news = std::get_if<publication_received>(&*event)) {
      const auto content = hub.get(content_id::from(news->payload.bytes()).value());
      const std::string text(reinterpret_cast<const char*>(content.bytes().data()), content.size());
      std::cout << "its map says: " << text << '\n';
      return text == map && news->author == scout.id() ? 0 : 1;
    }
  }
  return 1;
}
