// Two agents learn different things, and each then knows what the other has learned.

#include <iostream>

#include <starling/agent.hpp>

int main() try {
  auto hub = starling::agent::coordinator();  // usually `starling coordinator`, in another process
  const auto url = hub.listen("127.0.0.1:0");
  auto scout = starling::agent::join(url, {.ticket = hub.invite("scout")});
  auto other = starling::agent::join(url, {.ticket = hub.invite("scout")});

  scout.learn("slow_query", "add_index", 0.8);  // state, action, reward
  scout.remember("The east door sticks");
  scout.graph("doors/east").put("open", false);
  other.learn("slow_query", "restart", 0.1);
  if (!scout.sync() || !other.sync()) return 1;  // without this, they agree within two seconds

  const auto best = other.best("slow_query", {"add_index", "restart"}).value();
  const auto found = other.recall("which door sticks?", 5).at(0);
  const bool is_open = std::get<bool>(other.graph("doors/east").get("open"));
  std::cout << best.action << ' ' << best.value << '\n' << found.text << '\n';
  return best.action == "add_index" && found.author == scout.id() && !is_open ? 0 : 1;
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
