#include "optimizers/datasets/text/text_file.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/datasets/text/byte_pairs.hpp"
#include "optimizers/datasets/text/text_split.hpp"
#include "optimizers/datasets/text/tokenizer_files.hpp"

namespace starling::optimizers {

namespace {

constexpr std::uint64_t bytes_max = std::uint64_t{1} << 30U;

using token_span = std::span<const std::uint32_t>;

std::shared_ptr<const dataset> pieces_of(token_span text, std::size_t length,
                                         const byte_pairs& words, const std::string& name) {
  auto out = std::make_shared<dataset>();
  out->name = name;
  out->features = length;
  out->classes = words.vocabulary();
  out->shape = {1, length, 1};
  out->token_pairs = words.pairs();
  out->tokenizer = words.given();
  for (std::size_t at = 0; at + length < text.size(); at += length) {
    for (const auto token : text.subspan(at, length)) {
      out->inputs.push_back(static_cast<float>(token));
    }
    out->targets.push_back(static_cast<float>(text[at + length]));
  }
  return out;
}

/// The tokenizer was made for UTF-8, so `text` is converted to that.
messages::result<byte_pairs, data_error> given_tokenizer(const starling::dataset::text& options,
                                                         std::string& text,
                                                         std::vector<std::string>& remarks) {
  auto given = require_tokenizer(options.tokenizer);
  if (!given)
    return messages::failure{data_error{.expected = "a tokenizer", .found = given.error()}};
  auto decoded = decode_text(std::move(text), "");
  if (!decoded) {
    return messages::failure{data_error{options.path.string(), decoded.error().line,
                                        "a text in UTF-8", decoded.error().found,
                                        data_error::place::line}};
  }
  text = std::move(decoded->text);
  if (decoded->encoding != "utf-8") {
    remarks.push_back("read " + options.path.filename().string() + " as " + decoded->encoding);
  }
  return byte_pairs::of(*std::move(given));
}

/// None unless each half has a piece. Without a `given` tokenizer, the training text decides on
/// one.
std::optional<data_split> split_passages(const starling::dataset::text& options,
                                         std::string_view text,
                                         const std::optional<byte_pairs>& given,
                                         std::uint64_t seed) {
  const auto halves = split_text(text, options.test_fraction, seed);
  if (std::min(halves.train.size(), halves.test.size()) <= options.length) return std::nullopt;
  const auto words = given ? *given : byte_pairs::learned_from(halves.train, options.vocabulary);
  const std::string name = options.path.filename().string();
  data_split out{.train = pieces_of(words.tokens_of(halves.train), options.length, words, name),
                 .test = pieces_of(words.tokens_of(halves.test), options.length, words, name),
                 .is_split_by_hash = true};
  if (out.train->size() == 0 || out.test->size() == 0) return std::nullopt;
  return out;
}

}  // namespace

messages::result<data_split, data_error> load_text(const starling::dataset::text& options,
                                                   std::uint64_t seed) {
  auto file = input_file::open(options.path);
  if (!file) return messages::failure{file.error()};
  auto all = file->rest(bytes_max);
  if (!all) return messages::failure{all.error()};
  const std::size_t length = options.length;
  std::vector<std::string> remarks;
  std::optional<byte_pairs> given;
  if (!options.tokenizer.empty()) {
    auto tokenizer = given_tokenizer(options, *all, remarks);
    if (!tokenizer) return messages::failure{tokenizer.error()};
    given = *std::move(tokenizer);
  }
  if (auto out = options.by_position ? std::nullopt : split_passages(options, *all, given, seed)) {
    out->remarks = std::move(remarks);
    return *std::move(out);
  }
  // What is held out does not decide on the words.
  const auto shown =
      static_cast<std::size_t>(static_cast<double>(all->size()) * (1 - options.test_fraction));
  const auto words =
      given ? *given
            : byte_pairs::learned_from(std::string_view(*all).substr(0, shown), options.vocabulary);
  const auto text = words.tokens_of(*all);
  const std::size_t pieces = text.empty() ? 0 : (text.size() - 1) / length;
  if (pieces < 2) {
    const std::string unit = words.pairs().empty() && !words.given() ? " bytes" : " tokens";
    return messages::failure{data_error{.file = options.path.string(),
                                        .offset = all->size(),
                                        .expected = "a text of more than " +
                                                    std::to_string(2 * length) + unit +
                                                    ", for two pieces of data.length",
                                        .found = "its end"}};
  }
  const auto held_out =
      static_cast<std::size_t>(std::llround(static_cast<double>(pieces) * options.test_fraction));
  const std::size_t learned = std::max<std::size_t>(1, pieces - held_out) * length;
  const std::string name = options.path.filename().string();
  return data_split{.train = pieces_of(token_span(text).first(learned + 1), length, words, name),
                    .test = pieces_of(token_span(text).subspan(learned), length, words, name),
                    .remarks = std::move(remarks)};
}

}  // namespace starling::optimizers
