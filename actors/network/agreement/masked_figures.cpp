#include "actors/network/agreement/masked_figures.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <set>
#include <tuple>

#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "messages/codec/encoded_size.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/types/blake3.hpp"

namespace starling::actors {

namespace {

__extension__ using figure_word = unsigned __int128;
__extension__ using signed_figure_word = __int128;

/// The examples; and for the loss and the accuracy, the examples that have one, and its sum.
using figure_words = std::array<figure_word, 5>;
constexpr int figure_fraction_bits = 48;
constexpr double figure_sum_max = 0x1p68;  // 2,048 of them fit

struct masked_figure_message {
  std::vector<std::uint32_t> hosts;  ///< That it is masked against, with the sender; ascending.
  std::string session;
  std::vector<std::uint64_t> halves;  ///< Of each word, the low one first.

  static constexpr auto name = "masked_figures";
  static constexpr auto fields(auto& self) {
    return std::tie(self.hosts, self.session, self.halves);
  }
};

std::string figure_hash(const std::string& text) {
  return messages::to_hex(messages::blake3(std::as_bytes(std::span(text))));
}

figure_words figure_words_of(const masked_figures::figures& own) {
  figure_words words{own.examples};
  std::size_t at = 1;
  for (const double value : {own.loss, own.accuracy}) {
    const double sum = value * static_cast<double>(own.examples);
    const bool counts = !std::isnan(sum);
    const double bounded = counts ? std::clamp(sum, -figure_sum_max, figure_sum_max) : 0;
    words.at(at++) = counts ? own.examples : 0;
    words.at(at++) = static_cast<figure_word>(
        static_cast<signed_figure_word>(std::ldexp(bounded, figure_fraction_bits)));
  }
  return words;
}

masked_figures::figures figures_in_words(const figure_words& words) {
  const auto mean = [](figure_word examples, figure_word sum) {
    if (examples == 0) return std::numeric_limits<double>::quiet_NaN();
    return std::ldexp(static_cast<double>(static_cast<signed_figure_word>(sum)),
                      -figure_fraction_bits) /
           static_cast<double>(examples);
  };
  return {mean(words[1], words[2]), mean(words[3], words[4]), static_cast<std::uint64_t>(words[0])};
}

figure_word figure_mask(const std::string& secret, const std::string& session, std::size_t word) {
  const auto text = "starling/figure mask/1\n" + secret + session + std::to_string(word);
  const auto hash = messages::blake3(std::as_bytes(std::span(text)));
  figure_word mask = 0;
  for (const auto byte : std::span(hash).first(sizeof(mask)))
    mask = mask << 8U | static_cast<std::uint8_t>(byte);
  return mask;
}

std::optional<masked_figure_message> decode_masked_figures(const masked_figures::bytes& said) {
  constexpr std::size_t bytes_max = 16 << 10;
  auto message = messages::decode<masked_figure_message>(std::as_bytes(std::span(said)),
                                                         {bytes_max, bytes_max});
  if (!message || message->halves.size() != 2 * std::tuple_size_v<figure_words> ||
      !std::ranges::is_sorted(message->hosts, std::less_equal()))
    return std::nullopt;
  return *std::move(message);
}

}  // namespace

masked_figures::masked_figures(terms how, const messages::agreement_seed& seed)
    : terms_(std::move(how)), own_(seed) {
  keys_[terms_.here].public_key = messages::to_hex(own_.public_key().bytes());
}

masked_figures::bytes masked_figures::public_key() const {
  const auto& text = keys_.at(terms_.here).public_key;
  return {text.begin(), text.end()};
}

void masked_figures::hear_key(std::size_t host, std::span<const std::uint8_t> key) {
  std::string text(key.begin(), key.end());
  if (host == terms_.here || (has_key(host) && keys_.at(host).public_key == text)) return;
  keys_.erase(host);
  const auto other = messages::octets_from_hex<messages::agreement_key>(text);
  if (const auto secret = other ? own_.agree(*other) : std::nullopt)
    keys_[host] = {std::move(text), messages::to_hex(secret->bytes())};
}

masked_figures::bytes masked_figures::mask(const figures& own, const std::string& label,
                                           const std::vector<bool>& present,
                                           std::optional<std::size_t> root) const {
  const auto group = terms_.groups.at(terms_.here);
  masked_figure_message message;
  auto session = label + '\n' + (root && has_key(*root) ? keys_.at(*root).public_key : "");
  for (const auto& [host, key] : keys_) {
    if (!group || terms_.groups[host] != group || (host != terms_.here && !present[host])) continue;
    message.hosts.push_back(static_cast<std::uint32_t>(host));
    session += '\n' + key.public_key;
  }
  if (message.hosts.size() < terms_.threshold) return {};
  message.session = figure_hash(session);
  auto words = figure_words_of(own);
  for (std::size_t i = 0; i < words.size(); ++i) {
    for (const auto host : message.hosts) {
      if (host == terms_.here) continue;
      const auto pair = figure_mask(keys_.at(host).secret, message.session, i);
      words.at(i) += host > terms_.here ? pair : -pair;
    }
    message.halves.push_back(static_cast<std::uint64_t>(words.at(i)));
    message.halves.push_back(static_cast<std::uint64_t>(words.at(i) >> 64U));
  }
  bytes out(messages::encoded_size(message));
  static_cast<void>(messages::encode(message, std::as_writable_bytes(std::span(out))));
  return out;
}

std::vector<masked_figures::total> masked_figures::totals(
    const std::map<std::size_t, bytes>& said) const {
  using sum_name = std::tuple<std::size_t, std::vector<std::uint32_t>, std::string>;
  std::map<sum_name, std::pair<std::vector<std::uint32_t>, figure_words>> sums;
  for (const auto& [host, content] : said) {
    const auto message = decode_masked_figures(content);
    const auto group = terms_.groups.at(host);
    if (!message || !group) continue;
    auto& [senders, words] = sums[{*group, message->hosts, message->session}];
    senders.push_back(static_cast<std::uint32_t>(host));
    for (std::size_t i = 0; i < words.size(); ++i)
      words.at(i) += figure_word{message->halves[2 * i + 1]} << 64U | message->halves[2 * i];
  }
  std::vector<total> all;
  std::set<std::size_t> counted;
  for (const auto& [name, sum] : sums) {
    const auto& [group, hosts, session] = name;
    if (sum.first == hosts && hosts.size() >= terms_.threshold && counted.insert(group).second)
      all.push_back({hosts, figures_in_words(sum.second)});
  }
  return all;
}

}  // namespace starling::actors
