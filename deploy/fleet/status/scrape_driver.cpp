#include "deploy/fleet/status/scrape_driver.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <functional>

#include <poll.h>

#include "actors/core/jury/thread_workers_driver.hpp"
#include "actors/system/child_driver.hpp"
#include "deploy/fleet/guard.hpp"
#include "transports/http/client_driver.hpp"
#include "transports/http/guard.hpp"

namespace starling::deploy {
namespace {

using messages::failure;
using answer = messages::result<std::string, std::string>;
using clock = std::chrono::steady_clock;

constexpr auto patience = std::chrono::seconds(15);
constexpr std::size_t asked_at_once = 16;

/// Waits for a stream; false where the time is over.
bool wait_for(int stream, short what, clock::time_point until) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - clock::now()).count();
  pollfd one{stream, what, 0};
  const int ready = ::poll(&one, 1, static_cast<int>(std::max<std::int64_t>(left, 0)));
  return ready > 0 || (ready < 0 && errno == EINTR && clock::now() < until);
}

answer no_answer() {
  return failure{std::string("no answer")};
}

answer ask_directly(const std::string& address, const std::string& token) try {
  if (address.find(':') == address.npos) return failure{address + " is not HOST:PORT"};
  transports::http_client client(address, "", {patience, true, scrape_bytes_max});
  transports::http_request request{"GET", "/metrics", {{"connection", "close"}}};
  if (!token.empty()) request.fields["authorization"] = "Bearer " + token;
  return scraped_body([&] { return client.send(request); });
} catch (const transports::connection_error& error) {
  using enum transports::connection_error::cause;
  if (error.why == timed_out) return no_answer();
  if (error.why == closed) return failure{std::string("the answer was cut short")};
  const std::string message = error.what();  // the table already shows the address
  return failure{message.substr(message.starts_with(address + ": ") ? address.size() + 2 : 0)};
} catch (const std::runtime_error& error) {
  return failure{std::string(error.what())};
}

/// The last line that SSH said tells why.
std::string last_line(std::string text) {
  while (text.ends_with('\n') || text.ends_with('\r')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

answer output_of(const std::vector<std::string>& command, const std::string& input = {}) {
  const auto until = clock::now() + patience;
  auto started = actors::child::start(command);
  if (!started) return failure{started.error()};
  actors::child& ssh = **started;
  ssh.send(input);
  std::string text;
  std::string said;
  while (ssh.out() >= 0 && text.size() <= scrape_bytes_max && clock::now() < until) {
    ssh.flush();
    wait_for(ssh.out(), POLLIN, until);
    text += ssh.read_out();
    if (ssh.err() >= 0) said += ssh.read_err();
  }
  if (ssh.out() >= 0) return no_answer();
  for (auto more = ssh.read_err(); !more.empty(); more = ssh.read_err()) said += more;
  if (text.empty()) return failure{said.empty() ? "no answer" : last_line(said)};
  return text;
}

answer ask_host(const fleet& f, const fleet_host& host) {
  std::string token;
  if (!transports::names_loopback(host.metrics)) {
    auto stored = output_of(metrics_token_command(f, host));
    if (!stored) return stored;
    token = last_line(*stored);
  }
  if (host.here()) return ask_directly(host.metrics, token);
  auto text =
      output_of(forward_command(f, host, host.metrics), scrape_request(host.metrics, token));
  return text ? http_body(*text) : text;
}

void fill(node_status& into, const answer& said) {
  auto figures = said ? read_metrics(*said) : failure{said.error()};
  if (figures) {
    into.figures = *std::move(figures);
  } else {
    into.why = figures.error();
  }
}

/// Each of `all` by `ask`, several at once.
void ask_all(std::vector<node_status>& all, const std::function<answer(std::size_t)>& ask) {
  std::signal(SIGPIPE, SIG_IGN);  // a lost connection is a status
  actors::thread_workers(std::clamp<std::size_t>(all.size(), 1, asked_at_once))
      .each(all.size(), [&](std::size_t one) { fill(all[one], ask(one)); });
}

}  // namespace

std::vector<node_status> ask_fleet(const fleet& f) {
  std::vector<node_status> all;
  for (const auto& host : f.hosts) all.push_back({host.name, host.metrics});
  ask_all(all, [&](std::size_t i) {
    const auto& host = f.hosts[i];
    if (host.metrics.empty()) {
      return answer(failure{std::string("serves no metrics: set `metrics` in the fleet file")});
    }
    return ask_host(f, host);
  });
  return all;
}

std::vector<node_status> ask_addresses(const std::vector<std::string>& addresses,
                                       const std::string& token) {
  std::vector<node_status> all;
  for (const auto& address : addresses) all.push_back({address, address});
  ask_all(all, [&](std::size_t i) { return ask_directly(addresses[i], token); });
  return all;
}

}  // namespace starling::deploy
