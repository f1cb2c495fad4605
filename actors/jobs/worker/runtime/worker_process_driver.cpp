#include "actors/jobs/worker/runtime/worker_process_driver.hpp"

#include <array>
#include <climits>
#include <span>
#include <utility>

#include <unistd.h>

#include "actors/jobs/worker/runtime/machine_load_driver.hpp"
#include "actors/jobs/worker/runtime/task_runner_driver.hpp"
#include "actors/network/peer/runtime/peer_runtime_driver.hpp"

namespace starling::actors {

namespace {

std::string default_worker_name() {
  std::array<char, HOST_NAME_MAX + 1> host{};
  const bool named = ::gethostname(host.data(), HOST_NAME_MAX) == 0;
  return std::string(named ? host.data() : "worker") + '-' + std::to_string(::getpid());
}

}  // namespace

worker_setup machine_worker_setup(const worker_process_options& options,
                                  std::shared_ptr<const messages::identity> identity) {
  constexpr std::size_t instance_bytes = 16;
  const auto random = fresh_entropy();
  return {.options = {.identity = std::move(identity),
                      .instance = messages::to_hex(std::span(random).first(instance_bytes)),
                      .name = options.name.empty() ? default_worker_name() : options.name,
                      .capabilities = options.capabilities,
                      .memory_mb = options.memory_mb},
          .make_executor = sandbox_executors(options.may_compile),
          .sandbox_thread = true,
          .measure_load = load_meter(),
          .on_warning = [log = options.log](const std::string& text) {
            if (log) log("warning: " + text);
          }};
}

}  // namespace starling::actors
