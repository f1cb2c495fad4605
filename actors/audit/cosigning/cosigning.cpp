#include "actors/audit/cosigning/cosigning.hpp"

#include <algorithm>

namespace starling::actors {

namespace {

/// Drops the oldest entry of a full list.
template <class Entry>
void append_bounded(std::vector<Entry>& list, Entry entry) {
  if (list.size() >= tree_heads_max) list.erase(list.begin());
  list.push_back(std::move(entry));
}

constexpr std::size_t origin_bytes_max = 128;
constexpr std::uint64_t hello_after_restore = 1;

}  // namespace

cosigning::cosigning(options how, const messages::signing_pair& key,
                     const messages::merkle_tree& tree, tree_heads& heads)
    : options_(std::move(how)), key_(key), tree_(tree), heads_(heads), peers_(options_.hosts) {}

std::optional<cosign_message> cosigning::connected(std::size_t host) {
  peers_[host].as_witness = {};
  if (options_.origin.empty()) return std::nullopt;
  return hello();
}

cosign_message cosigning::hello() const {
  return {cosign_message::hello, options_.is_restored ? hello_after_restore : 0, options_.origin};
}

void cosigning::lost(std::size_t host) {
  auto& gone = peers_[host];
  gone.as_witness = {};
  gone.as_author.will_ask = false;
  gone.as_author.cosignature.reset();
}

keyed_note* cosigning::last_witnessed(const messages::verification_key& key,
                                      const std::string& origin) {
  const auto found = std::ranges::find_if(heads_.witnessed, [&](const keyed_note& one) {
    return one.key == key && one.note.origin == origin;
  });
  return found == heads_.witnessed.end() ? nullptr : &*found;
}

cosigning::response cosigning::receive(std::size_t host, const messages::verification_key& key,
                                       const cosign_message& message, messages::wall_time now) {
  auto& from = peers_[host];
  switch (message.what) {
    case cosign_message::hello: {
      // A second log is never cosigned. A host that admits to it has signed nothing false.
      const auto& cosigned = from.as_author.origin;
      const bool is_second = !cosigned.empty() && cosigned != message.text;
      from.as_author.will_ask = !(is_second && message.size == hello_after_restore);
      if (!from.as_author.will_ask) return {cosign_message{cosign_message::rejected}};
      const auto* last = last_witnessed(key, message.text);
      return {cosign_message{cosign_message::known, last != nullptr ? last->note.head.size : 0}};
    }
    case cosign_message::request:
      return answer_request(from, key, message, now);
    case cosign_message::done:
      from.as_author.will_ask = false;
      return {};
    case cosign_message::known:
      if (options_.origin.empty()) return {};
      // On a slow link, a repeated hello is answered after later heads were offered. To go back to
      // that size would look like a shortened log.
      from.as_witness = {.known = message.size,
                         .confirmed = message.size == 0,
                         .offered = from.as_witness.offered};
      return {};
    case cosign_message::cosigned:
      take_cosignature(from.as_witness, key, message.text);
      return {};
    default:
      from.as_witness.done = true;
      if (options_.origin.empty() || options_.is_restored) return {};
      if (std::exchange(from.reported_rejection, true)) return {};
      return {std::nullopt, "it declines to cosign the audit log of this host"};
  }
}

std::string cosigning::find_fault(const author& from, const keyed_note& offered,
                                  const keyed_note* last) {
  const auto& [key, note] = offered;
  if (note.origin.size() > origin_bytes_max || !note.origin.starts_with(origin_prefix(key)) ||
      note.signatures.size() != 1 || !is_signed_by(note, key)) {
    return "it has sent an invalid tree head";
  }
  if (!from.origin.empty() && from.origin != note.origin) {
    return "it has started another audit log during the run";
  }
  const bool forked_before = std::ranges::any_of(
      heads_.forks, [&](const fork_proof& one) { return one.first.origin == offered.note.origin; });
  if (forked_before) return "its audit log has forked earlier";
  if (last == nullptr) return {};
  const auto size = std::to_string(last->note.head.size);
  if (proves_fork(last->note, note, key)) {
    append_bounded(heads_.forks, {key, last->note, note});
    return "its audit log has forked: it has signed two different histories of " + size +
           " records";
  }
  if (note.head.size >= last->note.head.size) return {};
  return "its audit log is shorter than the " + size + " records that it has signed";
}

cosigning::response cosigning::answer_request(peer& from, const messages::verification_key& key,
                                              const cosign_message& request,
                                              messages::wall_time now) {
  keyed_note offered{key, messages::parse_note(request.text).value_or(messages::signed_note{})};
  auto* last = last_witnessed(key, offered.note.origin);
  const auto older = last != nullptr ? last->note.head : messages::merkle_frontier().head();
  const auto forks = heads_.forks.size();
  // A request that was made for an earlier answer may be shorter without any fault.
  if (request.size < older.size && offered.note.head.size < older.size)
    return {cosign_message{cosign_message::known, older.size}};
  auto fault = find_fault(from.as_author, offered, last);
  if (fault.empty() && request.size != older.size) {
    return {cosign_message{cosign_message::known, older.size}};
  }
  if (fault.empty() && !verify_consistency(older, offered.note.head, request.proof)) {
    fault = "its audit log does not extend the " + std::to_string(older.size) +
            " records that it has signed";
  }
  if (!fault.empty()) {
    from.as_author.will_ask = false;
    const bool is_news = !std::exchange(from.reported_fault, true) || heads_.forks.size() != forks;
    return {cosign_message{cosign_message::rejected}, is_news ? fault : ""};
  }
  auto answer = offered.note;
  const auto seconds = std::chrono::floor<std::chrono::seconds>(now.time_since_epoch()).count();
  answer.signatures.push_back(cosign(answer, static_cast<std::uint64_t>(seconds), key_));
  from.as_author.origin = answer.origin;
  from.as_author.cosignature = {cosign_message::cosigned, 0, to_text(answer)};
  if (last != nullptr) {
    *last = std::move(offered);
  } else {
    append_bounded(heads_.witnessed, std::move(offered));
  }
  return {};
}

void cosigning::take_cosignature(witness& from, const messages::verification_key& key,
                                 const std::string& text) {
  auto note = messages::parse_note(text);
  if (!from.waiting || !note || note->origin != options_.origin || note->signatures.size() != 2 ||
      note->head.size > tree_.size() || note->head != tree_.head(note->head.size) ||
      !is_signed_by(*note, key_.public_key()) || !cosigned_at(*note, key)) {
    return;
  }
  from = {
      note->head.size, true, false, false, from.confirmed ? from.asked_at : messages::time_point{},
      from.offered};
  std::erase_if(heads_.cosigned, [&](const keyed_note& one) { return one.key == key; });
  append_bounded(heads_.cosigned, {key, *std::move(note)});
}

std::optional<cosign_message> cosigning::next_request(witness& to, messages::time_point now,
                                                      bool signs) {
  if (!to.known || to.done) return std::nullopt;
  const bool up_to_date = to.confirmed && *to.known == tree_.size();
  if (!signs || up_to_date) {
    to.done = finished_;
    return finished_ ? std::optional(cosign_message{cosign_message::done}) : std::nullopt;
  }
  if (to.waiting) {
    if (now < to.asked_at + answer_within) return std::nullopt;
    to.asked_at = now;
    return hello();
  }
  const bool early = to.asked_at != messages::time_point{} && now < to.asked_at + options_.period;
  if (!finished_ && (early || *to.known > tree_.size())) return std::nullopt;
  // After a reconnection the head that the witness already has comes first: if the log has been
  // rewritten meanwhile, the witness gets two heads of one size, which prove it to anyone.
  const auto from = std::min(*to.known, tree_.size());
  const auto size = to.offered = to.confirmed ? tree_.size() : std::max(from, to.offered);
  to.waiting = true;
  to.asked_at = now;
  return cosign_message{cosign_message::request, *to.known,
                        to_text(sign_head(options_.origin, tree_.head(size), key_)),
                        tree_.consistency_proof(from, size)};
}

cosigning::outbox cosigning::take_messages(messages::time_point now, bool signs) {
  outbox out;
  for (std::size_t host = 0; host < peers_.size(); ++host) {
    auto& one = peers_[host];
    if (auto answer = std::exchange(one.as_author.cosignature, std::nullopt)) {
      out.emplace_back(host, *std::move(answer));
    }
    if (auto request = next_request(one.as_witness, now, signs)) {
      out.emplace_back(host, *std::move(request));
    }
  }
  return out;
}

bool cosigning::settled(bool others_too) const {
  return std::ranges::all_of(peers_, [others_too](const peer& one) {
    return (!one.as_witness.known || one.as_witness.done) && !one.as_author.cosignature &&
           !(others_too && one.as_author.will_ask);
  });
}

}  // namespace starling::actors
