#include "actors/network/host/exchange_driver.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <stdexcept>
#include <utility>

#include "actors/network/host/guests/seat.hpp"
#include "actors/network/host/host_driver.hpp"
#include "actors/network/host/notice_actor.hpp"
#include "actors/network/host/wire/admission.hpp"
#include "actors/network/membership/host_lists.hpp"

namespace starling::actors {

namespace {

using heard = messages::result<messages::notices, std::string>;

notice_terms earlier_terms(const std::string& swarm, const host_list& list) {
  notice_terms terms{swarm};

  for (const auto& host : list.hosts) {
    const bool observes = host.role == static_cast<std::uint8_t>(host_role::observer);
    terms.peers.push_back(host.peer);
    terms.speaks.push_back(host.nodes > 0 && !observes && !host.is_seat());
    terms.nodes.push_back(host.nodes);
    terms.majority_of.push_back(!host.is_seat());
  }

  return terms;
}

notice_terms terms_of(const plan& run) {
  const auto& o = run.options;
  notice_terms terms{o.name};
  // The cut of a split model depends on what its hosts offer, so a majority does not settle it.
  if (o.hosts.needs_majority() && !o.split.enabled())
    terms.majority_of = earlier_terms(o.name, {.hosts = listed_hosts(o.hosts.list)}).majority_of;
  for (std::size_t i = 0; run.lists && i + 1 < run.lists->all.size(); ++i)
    terms.earlier.push_back(earlier_terms(o.name, run.lists->all[i]));
  for (const auto& host : o.hosts.list) {
    terms.peers.push_back(host.peer);
    terms.speaks.push_back(host.is_site());
    terms.nodes.push_back(host.nodes);
  }
  terms.quorum = start_quorum(o);
  terms.sites_min = o.hosts.minimum;
  return terms;
}

std::int64_t microseconds_now() {
  using std::chrono::microseconds;
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<microseconds>(now).count();
}

heard wait_for(std::future<heard> all, const host_actors& hosts,
               const std::atomic<bool>& interrupt) {
  while (all.wait_for(std::chrono::milliseconds(20)) != std::future_status::ready) {
    hosts.throw_if_failed();
    if (interrupt) return messages::failure{std::string("interrupted")};
  }
  return all.get();
}

}  // namespace

messages::result<std::shared_ptr<const messages::notices>, std::string> exchange_notices(
    std::shared_ptr<const plan> shared, const host_settings& settings,
    std::vector<std::uint8_t> content, const std::atomic<bool>& interrupt) {
  const auto& o = shared->options;
  if (settings.notices) return settings.notices;  // those of the run that this one resumes
  notice_exchange what{.board = notice_board(terms_of(*shared)), .on_news = settings.on_news};
  if (!content.empty()) {
    auto own = notice_board::sign(o.name, shared->home->here(), std::move(content),
                                  settings.self->keys, microseconds_now());
    messages::notices said;
    said.all.push_back(std::move(own));
    what.board.hear(std::move(said));
  }
  auto promise = std::make_shared<std::promise<heard>>();
  auto all = promise->get_future();
  what.done = [promise](heard result) { promise->set_value(std::move(result)); };

  const actor_runtime runtime(host_scheduler(2, o.hosts, settings), {});
  auto wires = std::make_shared<wiring>();
  wires->shared = std::move(shared);
  wires->members = std::make_shared<directory>(0);
  host_actors hosts(runtime.system(), wires, std::make_shared<const host_settings>(settings),
                    std::move(what));
  heard result = messages::failure{std::string()};
  try {
    hosts.open();
    result = wait_for(std::move(all), hosts, interrupt);
  } catch (const std::runtime_error& e) {
    result = messages::failure{std::string(e.what())};
  }
  hosts.finish(true);
  hosts.throw_if_failed();
  if (!result) return messages::failure{result.error()};
  result->settled = true;
  return std::make_shared<const messages::notices>(*std::move(result));
}

}  // namespace starling::actors
