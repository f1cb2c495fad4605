#pragma once

#include <cstddef>
#include <string>

namespace starling::deploy {

struct web_options {
  std::string address{};  ///< HOST:PORT; port 0 picks a free one.
  std::string token{};    ///< Empty: the server makes one, which this user's clients find.
  std::string certificate{};
  std::string tls_key{};
  std::size_t requests_per_second = 5000;  ///< From one address.
  std::string worker_token{};              ///< Opens only the routes for work and content.
  std::string state_folder{};  ///< Keeps the token that the server makes; empty: the process does.
};

struct replication_options {
  std::string list{};  ///< Files.
  std::string swarm{};
  std::string key{};
  std::size_t above = 0;  ///< It begins when more nodes than these take part in a round.
};

}  // namespace starling::deploy
