#include "deploy/server/federation/client/confirmation_driver.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <thread>

#include "actors/system/file_lock_driver.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy::federation {

bool has_server(const fs::path& folder) {
  const auto lock = actors::file_lock::take(folder / "serve.lock", {.shared = true});
  return !lock && lock.error().what == actors::lock_error::kind::held;
}

namespace {

bool server_confirms(const fs::path& folder) {
  std::error_code problem;
  fs::create_directory(folder / "confirm", problem);
  inherit_owner(folder / "confirm");
  auto request = (folder / "confirm" / "XXXXXX").string();
  if (!actors::descriptor(::mkostemp(request.data(), O_CLOEXEC)).open()) return false;
  const auto deadline = transports::now() + std::chrono::seconds(20);
  while (fs::exists(request, problem) && transports::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  return !fs::remove(request, problem) && !problem;
}

}  // namespace

std::vector<fs::path> confirmation_requests(const fs::path& folder) {
  std::vector<fs::path> requests;
  std::error_code problem;  // the command then hears nothing, and says so
  for (fs::directory_iterator entry(folder / "confirm", problem), end; !problem && entry != end;
       entry.increment(problem))
    requests.push_back(entry->path());
  return requests;
}

void confirm(const std::vector<fs::path>& requests) {
  for (const auto& request : requests) ::unlink(request.c_str());
}

std::string unless_confirmed(const member& self) {
  if (!has_server(self.folder))
    return "This is only stored: the " + self.role +
           " is not running, and applies it when it starts.\n";
  if (server_confirms(self.folder)) return {};
  throw unconfirmed_decision(
      "the decision is only stored: the " + self.role +
      " has not confirmed it within 20 s; see its log, and restart it if it does not answer");
}

std::string unless_hub_confirms(const member& self) {
  return self.role == "hub" ? unless_confirmed(self) : std::string();
}

}  // namespace starling::deploy::federation
