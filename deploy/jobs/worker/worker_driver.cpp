#include "deploy/jobs/worker/worker_driver.hpp"

#include <thread>

#include "deploy/jobs/job_json.hpp"
#include "deploy/jobs/worker/machine_load_driver.hpp"
#include "deploy/jobs/worker/task_runner_driver.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/api/web_client_driver.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy {

namespace {

/// The worker ends, or nobody wants its shard any more.
struct given_up {};

struct shard_worker {
  using seconds = std::chrono::seconds;

  worker_options options;
  const messages::identity& self;
  const std::atomic<bool>& end;
  const std::function<void(const std::string&)>& tell;

  std::size_t turn = 0;
  job_client server{options.servers.at(0)};
  std::string news{};
  std::string session = fresh_id();
  machine_load machine{};
  web_json telemetry{};
  std::int64_t measured = 0;  ///< By the wall clock, which goes on while a machine sleeps.
  messages::time_point asked{};
  std::string busy_with{};
  task_runner runner{
      [this](const std::string& hash) { return insist([&] { return server.get(hash); }); },
      [this](const std::string& bytes) { return insist([&] { return server.put(bytes); }); },
      options.may_compile, [this] { stay_in_touch(); }, tell};

  void note(const std::string& text) {
    if (std::exchange(news, text) != text) tell(text);
  }

  /// None where the server is gone or busy: the next call asks the next.
  std::optional<std::string> attempt(const std::function<std::string()>& call) {
    if (end) throw given_up();
    try {
      auto answer = call();
      note("works for " + options.servers[turn].url);
      return answer;
    } catch (const transports::connection_error& why) {
      if (!news.starts_with("warning"))
        note(std::string("warning: waits for a server: ") + why.what());
      turn = (turn + 1) % options.servers.size();
      server = job_client(options.servers[turn]);
    } catch (const http_error& why) {
      if (why.status != 429 && (why.status < 500 || why.status > 504)) throw;
      note(std::string("warning: ") + why.what());
    }
    return std::nullopt;
  }

  std::string insist(const std::function<std::string()>& call) {
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds(250))) {
      if (auto answer = attempt(call)) return *std::move(answer);
    }
  }

  std::string ask(web_json said) {
    asked = transports::now();
    if (std::abs(milliseconds_since_1970() - measured) >= 10'000) {
      measured = milliseconds_since_1970();
      machine.measure();
      if (options.memory_mb > 0)
        machine.free_mb = std::min(machine.free_mb, static_cast<double>(options.memory_mb));
      telemetry = signed_json("telemetry",
                              {{"session", session},
                               {"time", measured},
                               {"name", options.name},
                               {"cpu_percent", machine.cpu_percent},
                               {"free_mb", machine.free_mb},
                               {"load", machine.load},
                               {"capabilities", options.capabilities}},
                              self);
    }
    said["telemetry"] = telemetry;
    return server.line().ask({"POST", "/api/v1/work", {}, as_text(said)});
  }

  void stay_in_touch() {
    if (!end && transports::now() - asked < seconds(1)) return;
    const auto answer = attempt([&] { return ask({{"busy", busy_with}}); });
    if (answer && !parse_object(*answer).value("wanted", true)) throw given_up();
  }

  actors::task_outcome outcome_of(const job& what, const std::string& input) try {
    if (!what.command.empty() && std::ranges::count(options.capabilities, "trainings") == 0)
      return {actors::task_status::invalid, "this worker takes no trainings"};
    return runner.run(what, input);
  } catch (const http_error& why) {
    return {actors::task_status::failed, why.what()};
  }

  /// Returns what it has to say of it.
  web_json compute(const web_json& order) {
    auto shard = verified_json("shard", order.at("shard"));
    const auto input = from_base64(order.value("input_base64", ""));
    if (options.gateway_id.empty()) options.gateway_id = shard["signer"];
    if (shard["signer"] != options.gateway_id)
      throw std::runtime_error("a shard is not signed by the gateway " + options.gateway_id);
    if (shard["member"] != messages::to_hex(self.id().bytes()) ||
        shard["input_hash"] != sha256(input))
      throw std::runtime_error("a shard is for another member or input");
    if (shard["expires"] < milliseconds_since_1970()) {
      tell("warning: a shard has expired on its way");
      return {};
    }
    busy_with = shard["job"];
    asked = transports::now();
    const auto outcome = outcome_of(job_from(shard["task"]), input);
    web_json receipt{
        {"task_hash", sha256(as_text(shard["task"]))},
        {"time", milliseconds_since_1970()},
        {"status", actors::task_status_names[static_cast<std::size_t>(outcome.status)]},
        {"output_hash", sha256(outcome.output)},
        {"instructions", outcome.instructions},
        {"peak_memory_bytes", outcome.peak_memory_bytes},
        {"engine", runner.engine}};
    for (const char* name : {"job", "shard", "first", "items", "input_hash"})
      receipt[name] = shard[name];
    return {{"receipt", signed_json("receipt", std::move(receipt), self)},
            {"output_base64", to_base64(outcome.output)}};
  }

  void run() {
    web_json said{{"busy", ""}};  // is answered at once
    for (auto worked = transports::now(); !end;) {
      try {
        const auto order = parse_object(insist([&] { return ask(said); }));
        said = nullptr;
        if (order.contains("shard")) {
          said = compute(order);
          worked = transports::now();
        } else if (options.idle_seconds > 0 &&
                   transports::now() - worked > seconds(options.idle_seconds)) {
          return;
        }
      } catch (const given_up&) {
        worked = transports::now();
      }
    }
  }
};

}  // namespace

void work_for(const worker_options& options, const messages::identity& self,
              const std::atomic<bool>& end, const std::function<void(const std::string&)>& tell) {
  shard_worker{options, self, end, tell}.run();
}

}  // namespace starling::deploy
