// What `starling run` leaves behind, from a program: a report, a checkpoint, metrics; and what one
// does with it later.
//
// Run:    ./11_files [FOLDER]
// Prints: what the saved model takes ten pictures for. Status 0 when a run that goes on from the
//         checkpoint ends with the same model as one that was never cut.

#include <filesystem>
#include <iostream>

#include <starling/starling.hpp>

using namespace starling;

int main(int count, char** words) {
  const std::filesystem::path out = count > 1 ? words[1] : "11_files.out";
  std::filesystem::create_directories(out);
  const auto digits = dataset::digits{.samples = 2'000};
  write_swarm(out / "swarm.yaml", swarm_builder()
                                      .nodes(4)
                                      .topology(topology::ring{})
                                      .rounds({.max = 20, .deadline = std::chrono::seconds(0)})
                                      .build()
                                      .train(model::softmax{}, strategy::sgd{}, digits)
                                      .options());

  const auto swarm = swarm_builder(read_swarm(out / "swarm.yaml", {"swarm.name=files"})).build();
  const auto whole = swarm.train()
                         .metrics("127.0.0.1:0")
                         .on_news([](const run_news& news) { std::cerr << news.text << '\n'; })
                         .report(out)
                         .run();

  swarm.train().max_rounds(10).checkpoint(out / "state").run();
  const auto rest = swarm.train().resume(out / "state").run();

  const saved_model saved(out);
  const auto pictures = optimizers::load(digits, 1).value().test->inputs;
  const auto said = saved.predict(std::vector(pictures.begin(), pictures.begin() + 10 * 784));
  for (const float digit : said.answers) std::cout << digit << ' ';
  std::cout << "\naccuracy " << whole.accuracy << '\n';
  return rest.model_hash == whole.model_hash ? 0 : 1;
}
