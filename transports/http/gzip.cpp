#include "transports/http/gzip.hpp"

#include <zlib.h>

namespace starling::transports {

std::string gzip(std::string_view text) {
  constexpr int gzip_format = 15 + 16;
  constexpr int memory_level = 8;
  z_stream packer{};
  if (deflateInit2(&packer, Z_BEST_SPEED, Z_DEFLATED, gzip_format, memory_level,
                   Z_DEFAULT_STRATEGY) != Z_OK) {
    return {};
  }
  std::string out(deflateBound(&packer, static_cast<uLong>(text.size())), '\0');
  packer.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));  // zlib only reads it
  packer.avail_in = static_cast<uInt>(text.size());
  packer.next_out = reinterpret_cast<Bytef*>(out.data());
  packer.avail_out = static_cast<uInt>(out.size());
  const bool done = deflate(&packer, Z_FINISH) == Z_STREAM_END;
  out.resize(done ? packer.total_out : 0);
  deflateEnd(&packer);
  return out;
}

}  // namespace starling::transports
