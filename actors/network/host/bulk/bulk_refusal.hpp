#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace starling::actors {

/// Why a chunk or an outline was not taken.
enum class bulk_refusal : std::uint8_t {
  bad_chunk,          ///< It is empty or longer than `chunk_max`.
  bad_outline,        ///< Its letter has no tensor, or one already, or the chunks do not fit it.
  outline_too_large,  ///< Its tensor has more bytes than are kept.
  outline_dropped,    ///< Too many others came before its chunks did.
  bad_packing,        ///< It cannot be decompressed, or to something else than was said.
  base_missing,       ///< It is the difference to a tensor that is not here.
};
inline constexpr std::array<std::string_view, 6> bulk_refusal_names = {
    "bad_chunk",       "bad_outline", "outline_too_large",
    "outline_dropped", "bad_packing", "base_missing"};

}  // namespace starling::actors
