#include "actors/audit/log/log_reader.hpp"

#include "messages/text/base64.hpp"

namespace starling::actors {

void log_reader::read(std::string_view piece) {
  while (!piece.empty() && !too_long_) {
    const auto end = piece.find('\n');
    const auto part = piece.substr(0, end);
    too_long_ = line_.size() + part.size() > log_record_bytes_max;
    if (too_long_) return;
    line_ += part;
    if (end == std::string_view::npos) return;
    piece.remove_prefix(end + 1);
    on_leaf_(messages::leaf_hash(messages::text_bytes(line_)));
    if (on_record_) on_record_(line_);
    bytes_ += line_.size() + 1;
    last_.swap(line_);
    line_.clear();
  }
}

}  // namespace starling::actors
