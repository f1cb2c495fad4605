#include "actors/network/host/caf/batched_tls_driver.hpp"

#include <algorithm>
#include <cerrno>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

namespace starling::actors {

namespace {

/// A batch with the headers and tags of its records.
constexpr std::size_t ciphertext_bytes = batched_tls::batch_bytes + batched_tls::batch_bytes / 16;

bool may_retry(int error) {
  return error == EAGAIN || error == EINTR;
}

}  // namespace

std::unique_ptr<batched_tls> batched_tls::take_over(SSL* connection, int socket) {
  BIO* inner = nullptr;
  BIO* network = nullptr;
  if (BIO_new_bio_pair(&inner, ciphertext_bytes, &network, ciphertext_bytes) != 1) return nullptr;
  SSL_set_bio(connection, inner, inner);
  SSL_set_mode(connection, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  return std::unique_ptr<batched_tls>(
      new batched_tls(connection, socket, bio_owner(network, &BIO_free)));
}

std::optional<std::size_t> batched_tls::read(std::span<std::byte> into) {
  const bool may_receive = !std::exchange(draining_, false);
  std::size_t done = 0;
  ERR_clear_error();  // another connection's error would count as this one's
  while (done < into.size() && !ended_) {
    std::size_t count = 0;
    if (SSL_read_ex(connection_, &into[done], into.size() - done, &count) == 1) {
      done += count;
    } else if (SSL_get_error(connection_, 0) != SSL_ERROR_WANT_READ) {
      ended_ = true;
    } else if (!may_receive || done > 0 || !receive()) {
      break;
    }
  }
  if (done == 0 && ended_) return std::nullopt;
  return done;
}

std::optional<std::size_t> batched_tls::write(std::span<const std::byte> from) {
  if (encrypted_ == 0) {
    const auto batch = from.first(std::min(from.size(), batch_bytes));
    ERR_clear_error();
    while (encrypted_ < batch.size()) {
      std::size_t count = 0;
      if (SSL_write_ex(connection_, &batch[encrypted_], batch.size() - encrypted_, &count) != 1) {
        broken_ = broken_ || SSL_get_error(connection_, 0) != SSL_ERROR_WANT_WRITE;
        break;
      }
      encrypted_ += count;
    }
  }
  const bool sent = send();
  if (broken_) return std::nullopt;
  return sent ? std::exchange(encrypted_, 0) : 0;
}

bool batched_tls::has_buffered() {
  draining_ =
      ended_ || SSL_pending(connection_) > 0 || BIO_ctrl_pending(SSL_get_rbio(connection_)) > 0;
  return draining_;
}

bool batched_tls::receive() {
  char* room = nullptr;
  const int size = BIO_nwrite0(network_.get(), &room);
  if (size <= 0) return false;
  const auto count = ::recv(socket_, room, static_cast<std::size_t>(size), 0);
  if (count <= 0) {
    ended_ = count == 0 || !may_retry(errno);
    return false;
  }
  BIO_nwrite(network_.get(), &room, static_cast<int>(count));
  return true;
}

bool batched_tls::send() {
  while (BIO_ctrl_pending(network_.get()) > 0) {
    char* waiting = nullptr;
    const int size = BIO_nread0(network_.get(), &waiting);
    const auto count = ::send(socket_, waiting, static_cast<std::size_t>(size), MSG_NOSIGNAL);
    if (count < 0) {
      broken_ = broken_ || !may_retry(errno);
      return false;
    }
    BIO_nread(network_.get(), &waiting, static_cast<int>(count));
  }
  return true;
}

}  // namespace starling::actors
