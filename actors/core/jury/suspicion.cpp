#include "actors/core/jury/suspicion.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <tuple>

#include "aggregation/reputation/graph_trust.hpp"

namespace starling::actors {

using aggregation::conduct;
using messages::node_id;
using messages::refusal;
using messages::round_number;

namespace {

constexpr round_number first_round{1};

std::vector<double> trust_from(node_id self, const topology& graph) {
  std::vector<std::vector<std::uint32_t>> neighbours(graph.members());
  std::vector<node_id> targets;
  for (std::size_t i = 0; i < neighbours.size(); ++i) {
    graph.targets(node_id{static_cast<std::uint32_t>(i)}, first_round, targets);
    for (const node_id t : targets) neighbours[i].push_back(t.value);
  }
  return aggregation::graph_trust(neighbours, self.value);
}

/// How many of `n` may be set aside as liars.
std::size_t liars_max(std::size_t n, std::size_t byzantine) {
  if (byzantine > 0) return byzantine;
  return n > 0 ? (n - 1) / 2 : 0;
}

/// The honest nodes of a mesh compute one model only if each leaves out what the others leave out.
/// With weights of their own, they differ anyway.
bool must_judge_itself(node_id self, const plan& run) {
  const auto& weights = run.options.aggregation.weights;
  return run.graph->kind() == "mesh" && !run.best_wins() && !run.lies(self) &&
         !weights.reputation && !weights.topology;
}

}  // namespace

std::unique_ptr<suspicion> suspicion::make(node_id self, const plan& shared) {
  if (!shared.books) return nullptr;
  const auto book = shared.books->find(self);
  if (book == shared.books->end()) return nullptr;
  return std::unique_ptr<suspicion>(new suspicion(self, shared, book->second));
}

suspicion::suspicion(node_id self, const plan& shared, aggregation::reputation_book& book)
    : self_(self),
      judges_itself_(must_judge_itself(self, shared)),
      options_(shared.options.aggregation),
      detector_(aggregation::make_detector(options_.detect)),
      book_(&book),
      workers_(shared.workers) {
  if (options_.weights.topology) trust_ = trust_from(self, *shared.graph);
}

void suspicion::note(std::span<const refused_proposal> refused, std::span<const node_id> missing) {
  for (const auto& r : refused) {
    // What this member itself judged in an earlier round is in the book.
    const auto what = aggregation::conduct_of(r.why);
    if (what == conduct::good || what == conduct::lying || !judges(r.peer)) continue;
    book_->note(r.peer, what);
  }
  for (const node_id peer : missing) {
    if (peer != self_) book_->note(peer, conduct::late);
  }
}

void suspicion::accuse(std::span<const refused_proposal> refused) {
  for (const auto& r : refused) {
    const auto what = aggregation::conduct_of(r.why);
    if (what == conduct::lying && r.peer != self_) book_->note(r.peer, what);
  }
}

suspicion::admitted suspicion::admit(std::span<const messages::contribution> heard,
                                     std::size_t byzantine, std::size_t heard_min,
                                     std::vector<refused_proposal>& refused, bool needs_own) const {
  std::vector<node_id> senders;
  for (const auto& c : heard) {
    if (c.sender != self_ || (judges_itself_ && !needs_own)) senders.push_back(c.sender);
  }
  const auto spare = heard.size() - std::min(heard.size(), heard_min);
  const auto out = book_->quarantined(senders, std::min(spare, liars_max(heard.size(), byzantine)));
  admitted in{{}, byzantine};  // a suspect may be honest
  std::vector<double> shares;
  for (const auto& c : heard) {
    const double reputation = judges(c.sender) ? book_->reputation(c.sender) : 1;
    if (std::binary_search(out.begin(), out.end(), c.sender)) {
      refused.push_back(
          {c.sender, refusal::quarantined, reputation, options_.reputation.quarantine_below});
      continue;
    }
    const double trust = trust_.empty() ? 1 : trust_[c.sender.value];
    shares.push_back(options_.weights.reputation ? reputation * trust : trust);
    in.heard.push_back(c);
    in.heard.back().weight *= shares.back();
  }
  const double mean =
      std::accumulate(shares.begin(), shares.end(), 0.0) / static_cast<double>(shares.size());
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const node_id peer = in.heard[i].sender;
    if (peer == self_ || !(shares[i] < share_min * mean)) continue;
    refused.push_back({peer, refusal::discounted, shares[i] / mean, share_min});
  }
  return in;
}

void suspicion::examine(std::span<const messages::contribution> heard, std::size_t byzantine,
                        std::vector<refused_proposal>& refused) {
  for (const auto& c : heard) {
    if (judges(c.sender)) book_->note(c.sender, conduct::good);
  }
  for (const auto& r : refused) {
    if (judges(r.peer)) book_->note(r.peer, aggregation::conduct_of(r.why));
  }
  if (detector_) {
    aggregation::round_context context;
    context.byzantine = liars_max(heard.size(), byzantine);
    context.threads = workers_.get();
    aggregation::gathering all(heard, context);
    if (all.one_shape()) {
      const auto found = detector_->examine(all);
      for (std::size_t row = 0; row < found.size(); ++row) {
        const node_id peer = all.contribution(all.owners(row).front()).sender;
        if (!found[row].flagged() || !judges(peer)) continue;
        if (peer != self_)
          refused.push_back({peer, refusal::suspected, found[row].measured, found[row].limit});
        book_->note(peer, conduct::lying);
      }
    }
  }
  book_->close_round();
}

void suspicion::exchange(optimizers::state& s) {
  auto known = book_->records();
  auto count = static_cast<std::uint64_t>(known.size());
  s.exchange(count);
  auto next = known.begin();
  for (std::uint64_t i = 0; i < count; ++i) {
    if (s.reading() && s.left() == 0) return s.refuse();  // fewer than it says
    node_id peer;
    aggregation::reputation_book::record one;
    if (!s.reading()) std::tie(peer, one) = *next++;
    s.exchange(peer.value);
    s.exchange(one.good);
    s.exchange(one.bad);
    s.exchange(one.is);
    s.exchange(one.clean);
    if (s.reading()) book_->restore(peer, one);
  }
}

std::size_t suspicion::liars() const {
  return static_cast<std::size_t>(std::ranges::count_if(book_->records(), [&](const auto& entry) {
    return entry.first != self_ &&
           book_->reputation(entry.first) < aggregation::reputation_book::liar_below;
  }));
}

std::shared_ptr<aggregation::reputation_books> empty_books(const plan& shared) {
  const auto& options = shared.options.aggregation;
  if (!options.keeps_reputations()) return nullptr;
  auto books = std::make_shared<aggregation::reputation_books>();
  const bool tree = shared.graph->aggregators() > 0;
  for (std::size_t i = tree ? shared.graph->nodes() : 0; i < shared.graph->members(); ++i) {
    books->try_emplace(node_id{static_cast<std::uint32_t>(i)}, options.reputation);
  }
  return books;
}

std::map<node_id, double> mean_reputations(const aggregation::reputation_books& all,
                                           std::span<const node_id> adversaries) {
  std::map<node_id, double> means;
  std::map<node_id, std::size_t> counts;
  for (const auto& [member, book] : all) {
    if (std::find(adversaries.begin(), adversaries.end(), member) != adversaries.end()) continue;
    for (const auto& [peer, record] : book.records()) {
      if (peer == member) continue;
      means[peer] += book.reputation(peer);
      ++counts[peer];
    }
  }
  for (auto& [peer, mean] : means) mean /= static_cast<double>(counts[peer]);
  return means;
}

double trust_cost(const topology& graph) {
  const auto members = static_cast<double>(graph.members());
  double edges = 0;
  for (std::size_t i = 0; i < graph.members(); ++i) {
    edges += static_cast<double>(graph.links(node_id{static_cast<std::uint32_t>(i)}));
  }
  return members * edges * std::ceil(std::log2(members));
}

}  // namespace starling::actors
