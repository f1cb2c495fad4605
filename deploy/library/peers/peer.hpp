#pragma once

// <starling/peer.hpp>: hosts without rounds. See docs/guides/peers.md.

#include "actors/network/peer/host/peer_host_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling {

using actors::peer_connect_options;
using actors::peer_host_options;
using actors::peer_listen_options;
using actors::peer_timeout;
using actors::session_id;
using messages::content_id;
using messages::peer_id;

using actors::message_received;
using actors::peer_banned;
using actors::peer_event;
using actors::peer_joined;
using actors::peer_left;
using actors::peer_rejected;
using actors::peer_warning;
using actors::publication_received;

/// A host without rounds; `actors::basic_peer_host` has its members.
class peer_host : public actors::basic_peer_host {
 public:
  /// Throws: std::invalid_argument for the options; std::runtime_error for the files.
  explicit peer_host(const peer_host_options& options = {})
      : basic_peer_host(options, read_key(options.key_file)) {}

 private:
  static std::shared_ptr<const messages::identity> read_key(const std::filesystem::path& file) {
    if (file.empty()) return nullptr;
    const auto seeds = deploy::read_key_file(file);
    if (!seeds) throw std::runtime_error(seeds.error());
    return std::make_shared<const messages::identity>(seeds->signing, seeds->agreement);
  }
};

}  // namespace starling
