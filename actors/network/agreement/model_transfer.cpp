#include "actors/network/agreement/model_transfer.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/network/host/wire/transfer_progress.hpp"

#include <algorithm>
#include <cstring>

namespace starling::actors {

namespace {

constexpr std::uint64_t unknown_model_bytes_max = std::uint64_t{2} << 30U;

std::string hash_of_bytes(const messages::tensor& numbers) {
  messages::content_hash hash;
  hash.add(numbers.bytes());
  return hash.hex();
}

}  // namespace

std::string model_transfer::hash_of(const messages::tensor& model) const {
  const auto& whole = plan_->agreement->whole_model;
  return hash_of_bytes(whole ? whole(model) : model);
}

std::string model_transfer::hold_bundle(const messages::tensor& bundle) {
  return bundles_.emplace(hash_of_bytes(bundle), bundle).first->first;
}

messages::tensor model_transfer::find_bundle(const std::string& hash) const {
  const auto found = bundles_.find(hash);
  return found == bundles_.end() ? messages::tensor() : found->second;
}

void model_transfer::fetch_bundle(const std::string& hash, std::uint64_t models,
                                  std::uint64_t model_bytes, std::deque<std::size_t> sources,
                                  messages::time_point now) {
  const bool fits = model_bytes > 0 && model_bytes % sizeof(float) == 0 &&
                    (!held_.empty() || model_bytes <= unknown_model_bytes_max);
  if (!fits || bundles_.contains(hash)) return;
  fetching_.emplace(hash, download{models * model_bytes, std::move(sources), now, now, true});
  await_relays(now);
  wake(now);
}

/// A neighbour may begin to fetch a whole `finish_within` later than this host.
void model_transfer::await_relays(messages::time_point now) {
  for (auto& entry : fetching_)
    entry.second.retry_until = now + 3 * plan_->options.hosts.finish_within / 2;
}

std::string model_transfer::hold(const messages::tensor& model) {
  return model.empty() ? std::string() : held_.emplace(hash_of(model), model).first->first;
}

messages::tensor model_transfer::find(const std::string& hash) const {
  const auto found = held_.find(hash);
  return found == held_.end() ? messages::tensor() : found->second;
}

void model_transfer::fetch(const std::string& hash, std::uint64_t bytes,
                           std::deque<std::size_t> sources, messages::time_point now) {
  if (held_.contains(hash)) return;
  const auto like = held_.empty() ? plan_->model_in(plan_->initial) : held_.begin()->second;
  if (!like.empty()) bytes = like.bytes().size();
  const bool fits = bytes > 0 && bytes % sizeof(float) == 0 &&
                    (!like.empty() || bytes <= unknown_model_bytes_max);
  if (!fits) return;
  fetching_.emplace(
      hash, download{bytes, std::move(sources), now + plan_->options.hosts.finish_within / 4, now});
  wake(now);
}

bool model_transfer::serve(std::size_t host, const agreement_message& request) {
  const auto model = held_.contains(request.text) ? find(request.text) : find_bundle(request.text);
  auto rest = model.bytes().subspan(std::min<std::size_t>(request.number, model.bytes().size()));
  rest = rest.first(std::min(rest.size(), model_chunk_bytes));
  const auto* first = reinterpret_cast<const std::uint8_t*>(rest.data());
  outbox_.push_back({host,
                     {.what = agreement_message::chunk,
                      .number = request.number,
                      .text = request.text,
                      .bytes = {first, first + rest.size()}}});
  if (rest.empty()) return false;
  auto& furthest = served_[{host, request.text}];
  if (request.number < furthest) return false;
  furthest = request.number + rest.size();
  return true;
}

bool model_transfer::receive(std::size_t host, const agreement_message& message,
                             messages::time_point now) {
  if (message.what == agreement_message::request) return serve(host, message);
  const auto found = fetching_.find(message.text);
  if (found == fetching_.end()) return false;
  auto& into = found->second;
  if (into.asked && into.sources.front() == host && message.number == into.bytes.size())
    take_chunk(into, message, now);
  wake(now);
  return false;
}

/// A download that stays `asked` and is due loses its source.
void model_transfer::take_chunk(download& into, const agreement_message& chunk,
                                messages::time_point now) {
  constexpr auto retry_after = std::chrono::milliseconds(50);
  into.due = now;
  into.answered = true;
  if (chunk.bytes.empty() && now < into.retry_until) {
    // With sparse links the nearest source has it first, and many downloads wait at once.
    const bool is_sparse = plan_->home->is_sparse();
    const auto waits = std::min(++into.empty_answers, 10U);
    const bool stays = is_sparse && into.empty_answers % 4 != 0;
    into.sources.insert(stays ? into.sources.begin() : into.sources.end(),
                        std::size_t{into.sources.front()});
    into.due = now + retry_after * (is_sparse ? 2 * waits : 1);
  }
  if (chunk.bytes.size() !=
      std::min<std::uint64_t>(model_chunk_bytes, into.size - into.bytes.size()))
    return;
  ++chunks_taken_;
  for (auto& [hash, other] : fetching_) {  // their chunks queue behind this one
    if (other.is_bundle && &other != &into && other.asked && !other.answered &&
        other.sources.front() == into.sources.front())
      other.due = std::max(other.due, now + plan_->options.hosts.finish_within / 2);
  }
  if (into.is_bundle) await_relays(now);
  into.bytes.insert(into.bytes.end(), chunk.bytes.begin(), chunk.bytes.end());
  into.asked = into.bytes.size() == into.size;
  if (!into.asked) return;
  const bool is_point = plan_->best_wins() && into.size == plan_->dimension * sizeof(double);
  auto model = is_point
                   ? messages::tensor::uninitialised(plan_->dimension, messages::precision::float64)
                   : messages::tensor::uninitialised(into.size / sizeof(float));
  const auto bytes = is_point ? std::as_writable_bytes(model.mutate_doubles())
                              : std::as_writable_bytes(model.mutate());
  std::memcpy(bytes.data(), into.bytes.data(), into.size);
  if ((into.is_bundle ? hash_of_bytes(model) : hash_of(model)) != chunk.text) return;
  if (into.is_bundle || model.all_finite())
    (into.is_bundle ? bundles_ : held_).emplace(chunk.text, std::move(model));
  into.sources.resize(1);
}

void model_transfer::note_connection(std::size_t host, bool connected, messages::time_point now) {
  for (auto& [hash, one] : fetching_) {
    if (one.sources.front() == host) one.awaits_root_until = {};
    if (one.sources.front() != host || (!connected && one.sources.size() > 1)) continue;
    one.asked = !connected;
    one.due = connected ? now : now + plan_->options.hosts.finish_within;
  }
}

void model_transfer::wake(messages::time_point now) {
  for (auto& [hash, one] : fetching_) {
    if (now < one.due) continue;
    const bool answered = std::exchange(one.answered, false);
    const bool may_be_queued = any_working(*plan_) || now < one.awaits_root_until;
    if (one.asked && !answered && may_be_queued) {  // behind the last updates
      one.due = now + plan_->options.hosts.finish_within / 2;
      continue;
    }
    if (std::exchange(one.asked, true)) {
      one.sources.pop_front();
      one.bytes.clear();
    }
    if (one.sources.empty()) continue;
    const bool asks_root =
        plan_->graph->aggregators() > 0 && one.sources.front() == plan_->home->root();
    one.awaits_root_until = asks_root && plan_->work ? now + transfer_progress::stall_max : now;
    one.due = now + plan_->options.hosts.finish_within / 2;
    outbox_.push_back(
        {one.sources.front(),
         {.what = agreement_message::request, .number = one.bytes.size(), .text = hash}});
  }
  std::erase_if(fetching_, [](const auto& entry) { return entry.second.sources.empty(); });
}

std::optional<messages::time_point> model_transfer::next_deadline() const {
  std::optional<messages::time_point> first;
  for (const auto& entry : fetching_)
    first = std::min(first.value_or(entry.second.due), entry.second.due);
  return first;
}

}  // namespace starling::actors
