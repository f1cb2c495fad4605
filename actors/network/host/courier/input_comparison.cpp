#include "actors/network/host/courier/input_comparison.hpp"

#include <span>

namespace starling::actors {

namespace {

// A key with a space binds only hosts that both have it.
constexpr const char* data_key = "compared data";
constexpr const char* script_key = "compared script";
constexpr const char* one_copy_key = "one copy";
/// In the place of an offer.
constexpr const char* own_data_value = "own";

/// `to_lines` would replace values of this length by their hashes.
std::string whole_lines(const setting_map& values) {
  std::string text;
  for (const auto& [key, value] : values) text.append(key).append(": ").append(value).append("\n");
  return text;
}

}  // namespace

input_comparison::input_comparison(const host_settings& own, std::string_view peer)
    : sharing_(own.sharing) {
  for (const auto& [key, digest] :
       {std::pair(data_key, own.data_digest), std::pair(script_key, own.script_digest)}) {
    if (digest.empty()) continue;
    // Only this host can make the signature, and it is never shown.
    const auto text = "starling/equality secret/1\n" + std::string(peer) + '\n' + key + digest;
    const auto secret = own.self->keys.signing().sign(std::as_bytes(std::span(text)));
    tests_.try_emplace(key, digest, secret.bytes());
  }
}

std::string input_comparison::offers() const {
  setting_map lines;
  for (const auto& [key, test] : tests_) lines[key] = test.offer();
  if (sharing_ == data_sharing::differs) lines[data_key] = own_data_value;
  if (sharing_ == data_sharing::one_copy) lines[one_copy_key] = "yes";
  return whole_lines(lines);
}

input_comparison::findings input_comparison::hear_offers(std::string_view lines) {
  const auto theirs = settings_in(lines);
  answers_.clear();
  found_ = {.data = answer_offer(data_key, theirs), .script = answer_offer(script_key, theirs)};
  is_one_copy_ = sharing_ == data_sharing::one_copy || theirs.contains(one_copy_key);
  // A host that is still comparing learns of the difference from this one's line.
  if (sharing_ == data_sharing::differs && (is_one_copy_ || !theirs.contains(data_key)))
    found_.data = finding::conflicting;
  return current();
}

input_comparison::findings input_comparison::current() const {
  auto found = found_;
  if (found.data == finding::different && is_one_copy_) found.data = finding::conflicting;
  return found;
}

input_comparison::finding input_comparison::answer_offer(const std::string& name,
                                                         const setting_map& theirs) {
  const auto test = tests_.find(name);
  if (test == tests_.end()) return finding::compatible;
  if (!theirs.contains(name)) return finding::unknown;
  auto answer = test->second.answer(theirs.at(name));
  if (!answer) return finding::different;
  answers_[name] = *std::move(answer);
  return finding::awaited;
}

std::string input_comparison::answers() const {
  return whole_lines(answers_);
}

input_comparison::findings input_comparison::hear_answers(std::string_view lines) {
  auto theirs = settings_in(lines);
  const auto decide = [&](const char* key, finding& found) {
    if (found != finding::awaited) return;
    found = theirs[key] == answers_.at(key) ? finding::compatible : finding::different;
  };
  decide(data_key, found_.data);
  decide(script_key, found_.script);
  return current();
}

}  // namespace starling::actors
