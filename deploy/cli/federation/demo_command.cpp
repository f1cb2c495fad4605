#include <list>
#include <thread>

#include "actors/system/bounded_child_driver.hpp"
#include "deploy/cli/federation/federation_commands.hpp"
#include "deploy/cli/federation/north.csv.hpp"
#include "deploy/cli/federation/south.csv.hpp"
#include "deploy/cli/federation/west.csv.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/federation/client/membership_driver.hpp"
#include "transports/channel/now_driver.hpp"
#include "transports/http/server_driver.hpp"

namespace starling::deploy::federation {

namespace {

constexpr const char* demo_swarm = R"(swarm: {name: hospitals, seed: 7}
topology: {kind: mesh}
rounds: {max: 60}
model: {kind: mlp, layers: [auto, 16, auto]}
strategy: {kind: sgd, learning_rate: 0.03, batch: 16, local_steps: 10}
data: {kind: csv, name: patients, label: heart, test_fraction: 0.5}
)";

struct demo_arguments {
  std::string folder;
  bool once = false;
};

/// Runs a command of this program to its end, or until its log has `ready`.
void demo_step(std::list<actors::bounded_child>& children, names words,
               const std::string& ready = {}) {
  std::string line = "$ starling";
  for (const auto& word : words) line += ' ' + word;
  print(line + '\n');
  words.insert(words.begin(), actors::this_program());
  auto& child = children.emplace_back(words);
  const auto is_ready = [&] {
    return !ready.empty() && child.err.find(ready) != std::string::npos;
  };
  child.talk(transports::now() + std::chrono::minutes(3), is_ready);
  if (!is_ready() && child->ended() != 0)
    throw std::runtime_error("the demo has failed: " + child.err);
  print(child.out);
}

void run_demo(const demo_arguments& a) {
  const fs::path folder =
      a.folder.empty() ? "runs/federation-" + fresh_id().substr(0, 6) : a.folder;
  require(!fs::exists(folder) || fs::is_empty(folder),
          folder.string() + " holds other files; name a new folder");
  write_file(folder / "swarm.yaml", demo_swarm);
  fs::current_path(folder);
  const auto port = transports::http_server({"127.0.0.1:0", 1}).port();
  init_hub("hub", "127.0.0.1:" + std::to_string(port), "", "");
  const auto hub = member::open("hub", {"hub"});
  std::list<actors::bounded_child> children;
  print("$ cd " + folder.string() + '\n');
  demo_step(children, {"federation", "serve", "hub"}, "page at");
  const auto add = [&](const std::string& name, const char* role) {
    write_file("./" + name + ".ticket", invite(hub, name, role, std::chrono::days(1)));
    return join(name + ".ticket", name).folder;
  };
  add("lab", "researcher");
  for (const auto& [name, table] : {std::pair("north", embedded::north_csv),
                                    {"south", embedded::south_csv},
                                    {"west", embedded::west_csv}}) {
    const auto site = add(name, "site");
    write_file(site / "patients.csv", table);
    write_file(
        site / "site.yaml",
        std::string("datasets:\n  patients: {path: patients.csv") +
            (site == "south" ? ", factors: {sugar: 0.0555}" : "") +
            "}\npolicy: {researchers: [lab], approve: automatic, allow: [training, statistics]}\n");
    demo_step(children, {"site", "serve", name}, "connected to");
  }
  demo_step(children, {"federation", "submit", "swarm.yaml", "--as", "lab", "--sites",
                       "north,south,west", "--report", "training"});
  demo_step(children, {"program", "run", "glm", "--formula", "pressure~age+weight+sugar", "--data",
                       "patients", "--as", "lab"});
  if (a.once) return;
  heed_end_signals();
  work_has_begun();
  print("\npage at " + hub.url + ", with the token " + read_file("hub/token") +
        "Its certificate is the hub's own, so a browser warns. Press Ctrl-C to end the demo.\n");
  for (; !asked_to_end(); std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
    for (auto& child : children) child->read_err();
  }
}

}  // namespace

void add_demo_command(CLI::App& group) {
  subcommand<demo_arguments> demo(
      group, "demo",
      "Start a hub and three hospitals on loopback, and run a training and a regression", run_demo);
  demo.option("--folder", &demo_arguments::folder,
              "A new folder for its files. Default: one below `runs`", "DIR");
  demo.app.add_flag("--once", demo.arguments->once, "End after the two runs");
}

}  // namespace starling::deploy::federation
