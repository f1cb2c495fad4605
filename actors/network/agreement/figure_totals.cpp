#include "actors/network/agreement/figure_totals.hpp"

#include <algorithm>
#include <limits>
#include <span>

#include "actors/core/plan/bucket_layout.hpp"
#include "actors/network/agreement/evaluation_pool.hpp"
#include "messages/types/blake3.hpp"

namespace starling::actors {

namespace {

constexpr std::uint64_t round_of_result = std::numeric_limits<std::uint64_t>::max();

/// A liar spoils the total of its group, so with a defence there are as many groups as can be.
masked_figures::terms figure_terms_of(const plan& run) {
  const auto& hosts = run.options.hosts.list;
  const auto bucket = bucket_terms_of(run.options);
  const auto sites = static_cast<std::size_t>(std::ranges::count_if(hosts, &host_options::is_site));
  const bool defends = run.liars_tolerated({run.options.rounds.max}) > 0;
  const auto groups =
      defends ? std::max<std::size_t>((sites + bucket.size - 1) / bucket.size, 1) : 1;
  masked_figures::terms how{run.home->here(), {}, bucket.threshold};
  std::size_t placed = 0;
  for (const auto& host : hosts)
    how.groups.push_back(host.is_site() ? std::optional(placed++ % groups) : std::nullopt);
  if (auto& of_root = how.groups[run.home->root()]; run.graph->aggregators() > 0 && !of_root)
    of_root = placed % groups;  // it may have a test set
  return how;
}

/// Secret, and new in each process.
messages::agreement_seed figure_seed_of(const plan& run) {
  const auto text = "starling/figure key/1\n" + run.agreement->process_nonce;
  const auto signature = run.agreement->key->sign(std::as_bytes(std::span(text)));
  messages::agreement_seed seed;
  std::ranges::copy(messages::blake3(signature.bytes()), seed.mutate().begin());
  return seed;
}

}  // namespace

figure_totals::figure_totals(const plan& run)
    : hosts_(run.home->hosts()), masks_(figure_terms_of(run), figure_seed_of(run)), said_(hosts_) {}

void figure_totals::hear(std::size_t host, const agreement_message& message) {
  constexpr std::size_t bytes_max = 16 << 10;
  if (message.what == agreement_message::hello) return masks_.hear_key(host, message.bytes);
  const bool is_of_result = message.what == agreement_message::figures;
  if ((!is_of_result && message.what != agreement_message::evaluation) ||
      message.bytes.size() > bytes_max)
    return;
  auto& own = said_[host];
  own[is_of_result ? round_of_result : message.number] = message.bytes;
  if (own.size() > evaluation_pool::rounds_kept_max) own.erase(own.begin());
}

void figure_totals::mask(agreement_message& message, const std::vector<bool>& present,
                         std::optional<std::size_t> root) const {
  const figures own{message.loss.value(), message.accuracy.value(), message.size};
  message.bytes = masks_.mask(own, std::to_string(message.number) + message.text, present, root);
  message.size = 0;
  message.loss = message.accuracy = {};
}

figure_totals::outcome figure_totals::of_round(std::uint64_t round, std::size_t liars) const {
  constexpr std::uint64_t examples_claimed_max = std::uint64_t{1} << 48U;
  std::map<std::size_t, masked_figures::bytes> said;
  for (std::size_t host = 0; host < hosts_; ++host) {
    if (const auto one = said_[host].find(round); one != said_[host].end())
      said.emplace(host, one->second);
  }
  outcome out{{}, std::vector<bool>(hosts_)};
  evaluation_pool pool(hosts_);
  std::uint64_t examples = 0;
  for (const auto& [hosts, mean] : masks_.totals(said)) {
    pool.add(hosts.front(), 0, mean);
    examples += std::min(mean.examples, examples_claimed_max);
    for (const auto host : hosts) out.included[host] = true;
  }
  out.mean = pool.pooled(0, out.included, liars);
  out.mean.examples = examples;
  return out;
}

figure_totals::outcome figure_totals::of_result(std::size_t liars) const {
  return of_round(round_of_result, liars);
}

}  // namespace starling::actors
