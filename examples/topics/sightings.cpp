// A message type and a small protocol of one's own: programs tell each other what they have seen.
//
// Run:    ./sightings
// Prints: what was seen. With `.as_host(…)` the same goes from machine to machine.

#include <iostream>

#include <starling/starling.hpp>
#include <starling/topics.hpp>

using namespace starling;

/// What is said: any struct with a name and a list of its fields.
struct sighting {
  std::string what;
  std::uint64_t round = 0;
  static constexpr auto name = "sighting";
  static constexpr auto fields(auto& self) { return std::tie(self.what, self.round); }
};
struct thanks {
  std::uint64_t round = 0;
  static constexpr auto name = "thanks";
  static constexpr auto fields(auto& self) { return std::tie(self.round); }
};

int main() {
  const auto said = std::make_shared<topics>();
  std::uint64_t answered = 0;
  // The protocol: whoever hears of a sighting thanks for it.
  said->subscribe<sighting>("sightings", [&](std::string_view host, const sighting& s) {
    std::cout << (host.empty() ? "this program" : host) << " has seen " << s.what << " in round "
              << s.round << '\n';
    said->publish("thanks", thanks{s.round});
  });
  said->subscribe<thanks>("thanks",
                          [&](std::string_view, const thanks& t) { answered += t.round; });

  swarm_builder()
      .nodes(3)
      .topology(topology::ring{})
      .build()
      .train(model::softmax{}, strategy::sgd{}, dataset::digits{.samples = 500})
      .max_rounds(4)
      .topics(said)
      .on_round([&](const round_report& r) {
        if (r.round % 2 == 0) said->publish("sightings", sighting{"a swallow", r.round});
      })
      .run();
  return answered == 2 + 4 ? 0 : 1;
}
