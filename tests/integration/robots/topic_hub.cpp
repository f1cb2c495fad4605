// A peer host that prints its URL and two tickets, and republishes "reports" on "plans".
// It answers the report "binary" with bytes that are not text, and "ban" with a ban.

#include <iostream>
#include <string_view>

#include "deploy/library/peers/peer.hpp"

int main() {
  using namespace std::string_view_literals;
  starling::peer_host hub;
  hub.subscribe("reports");
  std::cout << hub.listen("127.0.0.1:0") << ' ' << hub.invite() << ' ' << hub.invite() << std::endl;
  while (const auto event = hub.next_event()) {
    const auto* report = std::get_if<starling::publication_received>(&*event);
    if (report == nullptr) continue;
    const auto payload = report->payload.bytes();
    const std::string_view text(reinterpret_cast<const char*>(payload.data()), payload.size());
    if (text == "ban") hub.ban(report->author, "retired");
    hub.publish("plans", starling::messages::bytes_of(text == "binary" ? "cut\0here"sv : text));
  }
}
