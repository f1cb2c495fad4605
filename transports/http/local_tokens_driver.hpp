#pragma once

#include <filesystem>
#include <string>

// How a user's clients find the token of that user's server on the same machine. The server holds
// a lock on a file in `starling/servers/` below $XDG_STATE_HOME or ~/.local/state. The file is
// named for the machine and the listening address, and its only line is the token.

namespace starling::transports {

/// The file of one listening socket. Destroy it before the socket is closed.
class published_token {
 public:
  /// Call it between `bind` and `listen`, so that no client connects before the file is there.
  /// It also removes the files of this machine's dead servers.
  published_token(int bound_socket, const std::string& token);
  published_token(const published_token&) = delete;
  published_token& operator=(const published_token&) = delete;
  ~published_token();

  /// Empty if it could not be written.
  [[nodiscard]] const std::filesystem::path& file() const { return file_; }

 private:
  std::filesystem::path file_;
  int locked_ = -1;
};

/// Returns the token of the live server at the other end of a connection over loopback, or an
/// empty text. It holds for that connection only: the next one may reach another's process.
std::string find_local_token(int connected_socket);

}  // namespace starling::transports
