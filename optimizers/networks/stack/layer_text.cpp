#include "optimizers/networks/stack/layer_text.hpp"

#include <charconv>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "optimizers/core/models/layer_keywords.hpp"
#include "optimizers/networks/layers/dense.hpp"
#include "optimizers/networks/layers/dropout.hpp"
#include "optimizers/networks/layers/graph/graph_attention.hpp"
#include "optimizers/networks/layers/graph/graph_pooling.hpp"
#include "optimizers/networks/layers/graph/graph_vertices.hpp"
#include "optimizers/networks/layers/picture/batch_norm.hpp"
#include "optimizers/networks/layers/picture/convolution.hpp"
#include "optimizers/networks/layers/picture/group_norm.hpp"
#include "optimizers/networks/layers/picture/pooling.hpp"
#include "optimizers/networks/layers/relu.hpp"
#include "optimizers/networks/layers/text/attention.hpp"
#include "optimizers/networks/layers/text/embedding.hpp"
#include "optimizers/networks/layers/text/gelu.hpp"
#include "optimizers/networks/layers/text/hashing_embedder.hpp"
#include "optimizers/networks/layers/text/layer_norm.hpp"
#include "optimizers/networks/layers/text/linear.hpp"
#include "optimizers/networks/layers/text/low_rank.hpp"
#include "optimizers/networks/layers/text/silu.hpp"
#include "optimizers/networks/stack/residual.hpp"
#include "optimizers/networks/stack/tied_embedding.hpp"

namespace starling::optimizers {

namespace {

using layers = std::vector<std::unique_ptr<const layer>>;

constexpr std::size_t units_max = 1'000'000;
constexpr std::size_t numbers_max = std::size_t{1} << 31U;  // of a layer's parameters or outputs
constexpr std::size_t depth_max = 16;                       // of residual within residual

/// Caught by read_layers, and nowhere else.
struct misfit : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The words of one layer, taken one after the other.
class words {
 public:
  explicit words(const std::string& text) : in_(text) {}

  std::string next() {
    std::string word;
    in_ >> word;
    return word;
  }
  /// `usual` where there is none, unless it has to be said.
  std::size_t number(const char* what, std::size_t least, std::optional<std::size_t> usual) {
    const auto before = in_.tellg();
    const std::string word = next();
    if (word.empty() && usual) return *usual;
    std::size_t out = 0;
    const char* const end = word.data() + word.size();
    const auto read = std::from_chars(word.data(), end, out);
    if (read.ptr == end && !word.empty() && out >= least && out <= units_max) return out;
    if (usual && !word.empty() && word.find_first_of("0123456789") == word.npos) {
      in_.clear();
      in_.seekg(before);
      return *usual;
    }
    throw misfit(std::string(what) + " must be a whole number from " + std::to_string(least) +
                 " to " + std::to_string(units_max));
  }
  /// Of what is left out: from 0 to below 1.
  double share() {
    const std::string word = next();
    double out = -1;
    const char* const end = word.data() + word.size();
    if (std::from_chars(word.data(), end, out).ptr == end && out >= 0 && out < 1) return out;
    throw misfit("its share must be a number from 0 to below 1");
  }
  void finish() {
    if (const auto word = next(); !word.empty()) throw misfit("'" + word + "' is not expected");
  }

 private:
  std::istringstream in_;
};

void want_equal(std::size_t count, const char* of, std::size_t parts, const char* what) {
  if (count % parts == 0) return;
  throw misfit(std::to_string(count) + ' ' + of + " do not make " + std::to_string(parts) +
               " equal " + what);
}

std::unique_ptr<const layer> make_convolution(words& line, const layer_shape& in) {
  convolution::options o;
  o.filters = line.number("the number of filters", 1, std::nullopt);
  o.kernel = line.number("its side", 1, 3);
  for (auto word = line.next(); !word.empty(); word = line.next()) {
    if (word == "stride") {
      o.stride = line.number("the stride", 1, std::nullopt);
    } else if (word == "padding") {
      o.padding = line.number("the padding", 0, std::nullopt);
    } else if (word == "groups") {
      o.groups = line.number("the number of groups", 1, std::nullopt);
    } else {
      throw misfit("'" + word + "' is not expected");
    }
  }
  if (o.kernel % 2 == 0 && !o.padding) throw misfit("its side must be odd, or its padding said");
  if (o.margin() >= o.kernel) throw misfit("its padding must be less than its side");
  if (in.pixels() == 1) throw misfit("it wants a picture, not " + to_string(in) + " numbers");
  if (o.kernel > std::min(in.height, in.width) + 2 * o.margin()) {
    throw misfit("it is wider than " + to_string(in));
  }
  want_equal(in.channels, "channels", o.groups, "groups");
  want_equal(o.filters, "filters", o.groups, "groups");
  return std::make_unique<convolution>(o, in);
}

layer_shape as_graph(const layer_shape& in) {
  if (in.channels == 1 && in.height >= 2 && in.width > in.height) return in;
  throw misfit("it wants a graph, n rows of n edges and some features, not " + to_string(in));
}

std::unique_ptr<const layer> make_graph_attention(words& line, const layer_shape& in) {
  const graph_attention::options o{line.number("the number of units", 1, std::nullopt),
                                   line.number("the number of heads", 1, 1)};
  want_equal(o.units, "units", o.heads, "heads");
  return std::make_unique<graph_attention>(o, in);
}

std::unique_ptr<const layer> make_max_pooling(words& line, const layer_shape& in) {
  const auto side = line.number("its side", 1, 2);
  if (side > in.height || side > in.width) throw misfit("it is wider than " + to_string(in));
  return std::make_unique<max_pooling>(side, in);
}

std::unique_ptr<const layer> make_group_norm(words& line, const layer_shape& in) {
  const auto groups = line.number("the number of groups", 1, 8);
  want_equal(in.channels, "channels", groups, "groups");
  return std::make_unique<group_norm>(groups, in);
}

std::unique_ptr<const layer> make_attention(words& line, const layer_shape& in) {
  const auto heads = line.number("the number of heads", 1, std::nullopt);
  want_equal(in.channels, "channels", heads, "heads");
  constexpr std::size_t places_max = 4096;
  if (in.pixels() > places_max) throw misfit("it takes at most 4096 places");
  return std::make_unique<attention>(heads, in);
}

class reader {
 public:
  reader(std::span<const std::string> text, std::size_t outputs, const stack_options& options)
      : text_(text), outputs_(outputs), options_(options) {}

  /// Up to the last, or up to `end`.
  layers read(const layer_shape& inputs, std::size_t depth) {
    layers all;
    const auto shape = [&] { return all.empty() ? inputs : all.back()->outputs(); };
    while (at_ < text_.size()) {
      words line(text_[at_]);
      const auto keyword = keyword_of(line.next());
      if (!keyword) throw misfit("is not a layer");
      auto made = make(*keyword, line, shape(), depth);
      line.finish();
      if (!made) return all;
      all.push_back(std::move(made));
      check(*all.back());
      ++at_;
    }
    if (depth > 0) throw misfit("there is no 'end' after it");
    return all;
  }
  /// "layer 3, 'conv x'".
  [[nodiscard]] std::string place() const {
    if (text_.empty()) return "there is no layer";
    const std::size_t at = std::min(at_, text_.size() - 1);
    return "layer " + std::to_string(at + 1) + ", '" + text_[at] + "'";
  }

 private:
  /// What stands between this layer and its `end`.
  layers read_body(const layer_shape& inputs, std::size_t depth) {
    if (depth == depth_max) throw misfit("at most " + std::to_string(depth_max) + " in each other");
    ++at_;
    auto body = read(inputs, depth + 1);
    if (body.empty()) throw misfit("there is nothing before it that it could end");
    return body;
  }

  std::unique_ptr<const layer> tie(words& line, const layer_shape& inputs, std::size_t depth) {
    embedding::options o{.width = line.number("the width", 1, std::nullopt),
                         .tokens = outputs_,
                         .places = inputs.width,
                         .deviation = 0.02};
    for (auto word = line.next(); !word.empty(); word = line.next()) {
      if (word != "positions" && word != "vocabulary")
        throw misfit("'" + word + "' is not expected");
      auto& value = word == "positions" ? o.places : o.tokens;
      value = line.number(word == "positions" ? "their number" : "its size", value, std::nullopt);
    }
    want_text(inputs);
    const std::size_t begin = at_;
    auto body = read_body({1, inputs.width, o.width}, depth);
    const auto out = body.back()->outputs();
    if (out != layer_shape{1, inputs.width, o.width}) {
      at_ = begin;
      throw misfit("what stands before its 'end' makes " + to_string(out) + ", not " +
                   std::to_string(o.width) + " numbers for each token");
    }
    return std::make_unique<tied_embedding>(
        o, inputs,
        std::make_unique<chain>(std::move(body),
                                depth == 0 ? options_.storage : activation_storage{}));
  }

  static void want_text(const layer_shape& in) {
    if (in.height == 1 && in.width > 1 && in.channels == 1) return;
    throw misfit("it wants a text, not " + to_string(in) + " numbers");
  }

  std::unique_ptr<const layer> join(words& line, const layer_shape& inputs, std::size_t depth) {
    line.finish();
    const std::size_t begin = at_;
    auto body = read_body(inputs, depth);
    const auto out = body.back()->outputs();
    const std::size_t stride = (inputs.height + out.height - 1) / out.height;
    const bool fits = (out.pixels() > 1 || inputs.pixels() == 1) &&
                      (inputs.height - 1) / stride + 1 == out.height &&
                      (inputs.width - 1) / stride + 1 == out.width;
    if (!fits) {
      at_ = begin;
      throw misfit("what it makes, " + to_string(out) + ", cannot be added to its inputs, " +
                   to_string(inputs));
    }
    return std::make_unique<residual>(std::make_unique<chain>(std::move(body)), inputs);
  }

  /// Null for the `end` of a block.
  std::unique_ptr<const layer> make(layer_keyword keyword, words& line, const layer_shape& in,
                                    std::size_t depth) {
    switch (keyword) {
      case layer_keyword::conv:
        return make_convolution(line, in);
      case layer_keyword::dense:
        return std::make_unique<dense>(units(line), in);
      case layer_keyword::relu:
        return std::make_unique<relu>(in);
      case layer_keyword::max_pool:
        return make_max_pooling(line, in);
      case layer_keyword::mean_pool:
        return std::make_unique<mean_pooling>(in);
      case layer_keyword::group_norm:
        return make_group_norm(line, in);
      case layer_keyword::batch_norm:
        return std::make_unique<batch_norm>(in);
      case layer_keyword::dropout:
        return std::make_unique<dropout>(line.share(), in);
      case layer_keyword::residual:
        return join(line, in, depth);
      case layer_keyword::embed:
        return make_embedding(line, in);
      case layer_keyword::tied:
        return tie(line, in, depth);
      case layer_keyword::attention:
        return make_attention(line, in);
      case layer_keyword::linear:
        return make_linear(line, in);
      case layer_keyword::layer_norm:
        return std::make_unique<layer_norm>(in);
      case layer_keyword::gelu:
        return std::make_unique<gelu>(in);
      case layer_keyword::silu:
        return std::make_unique<silu>(in);
      case layer_keyword::embed_text:
        return make_embedder(line.next(), in);
      case layer_keyword::graph_attention:
        return make_graph_attention(line, as_graph(in));
      case layer_keyword::graph_pool:
        return std::make_unique<graph_pooling>(as_graph(in));
      case layer_keyword::graph_vertices:
        return std::make_unique<graph_vertices>(as_graph(in));
      case layer_keyword::end:
        break;
    }
    if (depth == 0) throw misfit("there is nothing that it could end");
    return nullptr;
  }

  [[nodiscard]] std::unique_ptr<const layer> make_embedder(const std::string& how,
                                                           const layer_shape& in) const {
    if (at_ > 0) throw misfit("it must be the first layer");
    if (how != "onnx") {
      return std::make_unique<hashing_embedder>(words(how).number("the width", 1, std::nullopt),
                                                in);
    }
    if (!options_.embedder) throw misfit("model.embedder names no file");
    try {
      return options_.embedder(in);
    } catch (const std::runtime_error& why) {
      throw misfit(why.what());
    }
  }

  std::unique_ptr<const layer> make_linear(words& line, const layer_shape& in) const {
    const auto wide = units(line);
    const auto word = line.next();
    if (word.empty()) return std::make_unique<linear>(wide, in);
    if (word != "lora") throw misfit("'" + word + "' is not expected");
    return std::make_unique<low_rank>(wide, line.number("the rank", 1, std::nullopt), in);
  }

  std::unique_ptr<const layer> make_embedding(words& line, const layer_shape& in) const {
    const auto width = line.number("the width", 1, std::nullopt);
    want_text(in);
    return std::make_unique<embedding>(embedding::options{width, outputs_}, in);
  }

  std::size_t units(words& line) const {
    const auto word = line.next();
    if (word == "auto") return outputs_;
    words again(word);
    return again.number("the number of units", 1, std::nullopt);
  }

  static void check(const layer& made) {
    const auto out = made.outputs();
    if (made.dimension() <= numbers_max && out.size() <= numbers_max) return;
    throw misfit("it is too large: at most " + std::to_string(numbers_max) + " parameters");
  }

  std::span<const std::string> text_;
  std::size_t outputs_;
  const stack_options& options_;
  std::size_t at_ = 0;
};

}  // namespace

messages::result<layers, std::string> read_layers(std::span<const std::string> text,
                                                  const layer_shape& inputs, std::size_t outputs,
                                                  const stack_options& options) {
  reader from(text, outputs, options);
  try {
    auto all = from.read(inputs, 0);
    if (!all.empty()) return all;
    return messages::failure{"there is no layer (accepted: " + layer_words() + ")"};
  } catch (const misfit& why) {
    return messages::failure{from.place() + ": " + why.what() + " (accepted: " + layer_words() +
                             ")"};
  }
}

}  // namespace starling::optimizers
