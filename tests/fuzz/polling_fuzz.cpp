// Any bytes as the batches of a polling channel, and as a URL with its proxy and no_proxy.

#include <algorithm>

#include "tests/fuzz/require.hpp"
#include "transports/http/channel/batches.hpp"
#include "transports/http/url.hpp"

namespace {

using namespace starling::transports;

constexpr std::size_t frame_max = 100;

/// Returns the frames up to the first goodbye or error.
std::vector<std::vector<std::byte>> read_in_batches(std::string_view bytes, std::size_t size) {
  batch_reader reader({frame_max});
  std::vector<std::vector<std::byte>> frames;
  for (std::size_t at = 0; at < bytes.size(); at += size) {
    reader.append(bytes.substr(at, size));
    std::vector<std::byte> frame;
    auto found = reader.next(frame);
    for (; found == batch_reader::found::frame; found = reader.next(frame)) {
      require(frame.size() <= frame_max);
      frames.push_back(frame);
    }
    if (found != batch_reader::found::nothing) break;
  }
  return frames;
}

/// The lines are the URL, the proxy and no_proxy.
void read_as_url(std::string_view text) try {
  const auto take_line = [&text] {
    std::string line(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    return line;
  };
  const auto url = parse_http_url(take_line());
  require((url.address() + url.prefix).find_first_of(" \r\n") == std::string::npos);
  require(parse_http_url(url.address() + url.prefix).prefix == url.prefix);
  const auto proxy_text = take_line();
  const auto proxy = proxy_for(url, [&](std::string_view name) {
    return name == "no_proxy" ? std::string(text) : name == "NO_PROXY" ? "" : proxy_text;
  });
  require(!proxy || proxy->authorization.find_first_of("\r\n") == std::string::npos);
} catch (const std::runtime_error&) {
  // rejected
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(data, data + size);
  require(read_in_batches(bytes, 3) == read_in_batches(bytes, size + 1));
  read_as_url(bytes);
  return 0;
}
