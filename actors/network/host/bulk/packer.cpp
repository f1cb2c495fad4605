#include "actors/network/host/bulk/packer.hpp"

#include <utility>
#include <variant>

#include "actors/network/host/bulk/protocol_version.hpp"

namespace starling::actors {

messages::compression_chain packing::of(messages::byte_count size) const {
  if (!by_speed) return chain;
  auto chosen = messages::choose_compression(*by_speed, size);
  chosen.delta = chosen.lossy();
  return chosen;
}

messages::result<packing, std::string> parse_packing(std::string_view text,
                                                     std::optional<messages::link_speed> link) {
  if (text == "auto") return packing{{}, link};
  auto chain = messages::parse_chain(text);
  if (!chain) return messages::failure{"compression: " + std::move(chain).error() + ", or auto"};
  if (chain->sparse != messages::sparsifier::none && !chain->delta) {
    return messages::failure{"compression: '" + std::string(text) +
                             "' leaves out elements of a model; take delta+" + std::string(text)};
  }
  return packing{*std::move(chain)};
}

tensor_stream stream_of(const messages::letter& what) {
  tensor_stream stream{what.from, what.what.index(), 0, is_about_part(what.what)};
  std::visit(
      [&stream](const auto& message) {
        if constexpr (requires { message.stream(); }) {
          stream.part = message.stream();
          stream.exact = false;
        }
      },
      what.what);
  return stream;
}

/// A snapshot goes as it is: it may have been asked for by its hash.
packer::packed packer::pack(const tensor_stream& stream, const messages::tensor& what) {
  if (!active() || stream.kind == messages::content(messages::model_snapshot{}).index()) return {};
  auto chain = how_.of({what.bytes().size()}).for_error_feedback();
  if (how_.wide_is_packed && what.precision() == messages::precision::float64) return {};
  if (stream.exact) {
    if (chain.lossy()) return {};
    chain.delta = false;  // successive tensors are different parts of the model
  }
  const bool differences = chain.delta;
  auto at = streams_.find(stream);
  const bool based =
      differences && at != streams_.end() && at->second.understood->model.size() == what.size();
  if (!based) {
    // Only what is shorter packed travels so, and only that becomes a base.
    if (chain.sparse != messages::sparsifier::none &&
        chain.values == messages::value_codec::float32) {
      chain.values = messages::value_codec::fp16;
    }
    chain.delta = false;
    chain.sparse = messages::sparsifier::none;
  }
  const auto* base = based ? &*at->second.understood : nullptr;
  if (based && what == base->model) {  // no news
    chain = messages::one_element;
    chain.delta = true;
  }
  auto bytes = messages::compress(what, chain, {.seed = packed_++, .base = base});
  if (!bytes || bytes->size() >= what.bytes().size()) return {};
  if (differences) {
    auto understood = messages::decompress(*bytes, {bytes->size(), what.size()}, base);
    if (!understood) return {};
    state next{what, messages::compression_base(*std::move(understood))};
    streams_.insert_or_assign(stream, std::move(next));
  }
  return {*std::move(bytes), based};
}

bool packer::latest(const tensor_stream& stream, const messages::tensor& what) const {
  const auto at = streams_.find(stream);
  return at != streams_.end() && at->second.told.same_storage(what);
}

}  // namespace starling::actors
