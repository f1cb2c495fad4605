#include "actors/network/host/caf/batched_tls_driver.hpp"

#include <doctest/doctest.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <vector>

namespace {

using starling::actors::batched_tls;

/// Two ends of an established connection, on one thread. It has no certificates, which do not
/// matter after the handshake.
struct tls_pair {
  tls_pair() {
    REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, sockets.data()) == 0);
    SSL_CTX_set_max_proto_version(context, TLS1_2_VERSION);
    REQUIRE(SSL_CTX_set_cipher_list(context, "AECDH-AES128-SHA:@SECLEVEL=0") == 1);
    for (std::size_t i = 0; i < 2; ++i) {
      connections[i] = SSL_new(context);
      SSL_set_fd(connections[i], sockets[i]);
    }
    for (int flight = 0; flight < 4; ++flight) {
      SSL_connect(connections[0]);
      SSL_accept(connections[1]);
    }
    REQUIRE(SSL_is_init_finished(connections[0]) == 1);
    writer = batched_tls::take_over(connections[0], sockets[0]);
    reader = batched_tls::take_over(connections[1], sockets[1]);
  }
  tls_pair(const tls_pair&) = delete;
  tls_pair& operator=(const tls_pair&) = delete;
  ~tls_pair() {
    for (auto* one : connections) SSL_free(one);
    for (const int one : sockets) ::close(one);
    SSL_CTX_free(context);
  }

  SSL_CTX* context = SSL_CTX_new(TLS_method());
  std::array<int, 2> sockets{};
  std::array<SSL*, 2> connections{};
  std::unique_ptr<batched_tls> writer;
  std::unique_ptr<batched_tls> reader;
};

std::vector<std::byte> patterned(std::size_t size) {
  std::vector<std::byte> bytes(size);
  for (std::size_t i = 0; i < size; ++i) bytes[i] = static_cast<std::byte>(i % 251);
  return bytes;
}

TEST_CASE("bytes arrive in order through a socket that takes less than a batch") {
  tls_pair pair;
  const int small = 20'000;
  ::setsockopt(pair.sockets[0], SOL_SOCKET, SO_SNDBUF, &small, sizeof small);
  const auto sent = patterned(3 * batched_tls::batch_bytes + 17);
  std::vector<std::byte> received(sent.size());
  std::span<const std::byte> to_write(sent);
  std::span<std::byte> to_read(received);
  for (int turn = 0; turn < 1000 && !to_read.empty(); ++turn) {
    to_write = to_write.subspan(pair.writer->write(to_write).value());
    to_read = to_read.subspan(pair.reader->read(to_read).value());
  }
  CHECK(to_write.empty());
  CHECK(received == sent);
}

TEST_CASE("buffered bytes are announced, and reading them takes no new ones") {
  tls_pair pair;
  const auto record = patterned(100);
  std::vector<std::byte> room(1000);
  CHECK(pair.reader->read(room) == 0);
  for (int i = 0; i < 2; ++i) CHECK(pair.writer->write(record) == 100);
  CHECK(pair.reader->read(std::span(room).first(100)) == 100);
  CHECK(pair.writer->write(record) == 100);
  CHECK(pair.reader->has_buffered());
  CHECK(pair.reader->read(room) == 100);
  CHECK_FALSE(pair.reader->has_buffered());
  CHECK(pair.reader->read(room) == 100);
}

TEST_CASE("a closed or damaged connection ends after what had arrived, without a signal") {
  for (const bool damaged : {false, true}) {
    tls_pair pair;
    std::vector<std::byte> room(1000);
    CHECK(pair.writer->write(patterned(100)) == 100);
    if (damaged) CHECK(::write(pair.sockets[0], room.data(), 50) == 50);
    ::shutdown(pair.sockets[0], SHUT_RDWR);
    CHECK(pair.reader->read(room) == 100);
    CHECK_FALSE(pair.reader->read(room));
    CHECK_FALSE(pair.writer->write(room));
  }
}

}  // namespace
