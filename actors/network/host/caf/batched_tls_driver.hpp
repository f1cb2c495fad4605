#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include <openssl/bio.h>
#include <openssl/types.h>

namespace starling::actors {

/// Reads and writes an established TLS connection with one system call for many records. On its
/// own, OpenSSL makes three for each 16 KiB, and CAF adds more to block SIGPIPE.
///
/// Not safe across threads. Memory: a batch in each direction.
class batched_tls {
 public:
  static constexpr std::size_t batch_bytes = std::size_t{256} << 10U;

  /// Takes over the input and output of `connection`, which must outlive this. `socket` does not
  /// block. Null: there is no memory, and nothing has changed.
  static std::unique_ptr<batched_tls> take_over(SSL* connection, int socket);

  /// How many bytes were read; 0: none are there yet. None: the connection has ended.
  std::optional<std::size_t> read(std::span<std::byte> into);
  /// How many bytes the socket has taken; the next call must begin with the remaining ones. None:
  /// the connection has ended.
  std::optional<std::size_t> write(std::span<const std::byte> from);
  /// Whether `read` has more to give that the socket will not signal. If so, the next `read` takes
  /// nothing new from the socket, so that a fast peer cannot keep its reader for ever.
  bool has_buffered();

 private:
  using bio_owner = std::unique_ptr<BIO, decltype(&BIO_free)>;

  batched_tls(SSL* connection, int socket, bio_owner network)
      : connection_(connection), socket_(socket), network_(std::move(network)) {}
  /// Moves ciphertext from the socket. False: none came.
  bool receive();
  /// Moves ciphertext to the socket. False: some is left.
  bool send();

  SSL* connection_;
  int socket_;
  bio_owner network_;          // the socket's side of a pair of buffers
  std::size_t encrypted_ = 0;  // bytes of plaintext whose records the socket has not all taken
  bool draining_ = false;
  bool ended_ = false;   // reading
  bool broken_ = false;  // writing
};

}  // namespace starling::actors
