#include "actors/network/host/caf/tls_guard_driver.hpp"

#include "transports/ip/io_thread_driver.hpp"  // first: Asio needs <utility>

#include <sys/socket.h>

#include <boost/asio/steady_timer.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <list>
#include <mutex>
#include <stdexcept>

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

namespace starling::actors {

namespace {

using std::chrono::steady_clock;

constexpr auto handshake_within = std::chrono::seconds(5);
constexpr std::size_t handshakes_allowed = 64;

/// A connection whose handshake is not done.
struct handshake {
  int socket;
  steady_clock::time_point deadline = steady_clock::now() + handshake_within;
  boost::asio::steady_timer timer{transports::io_thread(), deadline};
  bool given_up = false;
  std::list<handshake*>::iterator place{};

  /// False if that has happened before.
  bool give_up() {
    if (std::exchange(given_up, true)) return false;
    ::shutdown(socket, SHUT_RDWR);
    return true;
  }
};

std::mutex guard;
std::list<handshake*> under_way;  // the oldest first
std::weak_ptr<host_counters> counted_in;
std::function<void(const std::string&, const std::string&)> report_to;
std::size_t handshakes_max = handshakes_allowed;
thread_local int guarded_socket = -1;
thread_local SSL* last_guarded = nullptr;
int own_index = -1;

void end_overdue(boost::system::error_code cancelled) {
  if (cancelled) return;
  const std::lock_guard lock(guard);
  for (auto* one : under_way) {
    if (one->deadline <= steady_clock::now()) one->give_up();
  }
}

void begin(handshake& h) {
  h.timer.async_wait(end_overdue);
  const std::lock_guard lock(guard);
  h.place = under_way.insert(under_way.end(), &h);
  std::size_t waiting = 0;
  for (const auto* other : under_way) waiting += other->given_up ? 0U : 1U;
  for (auto* other : under_way) {
    if (waiting <= handshakes_max) break;
    if (other->give_up()) --waiting;
  }
}

void end(const handshake* h, bool done) {
  const std::lock_guard lock(guard);
  if (const auto counters = counted_in.lock(); counters && !done) {
    count(counters->handshakes_failed);
  }
  under_way.erase(h->place);
  delete h;
}

handshake* of(const SSL* connection) {
  return static_cast<handshake*>(SSL_get_ex_data(connection, own_index));
}

/// Before each read and write of a socket, where what fails is added after this.
long around_io(BIO* /*bio*/, int operation, const char* /*data*/, std::size_t /*size*/, int /*i*/,
               long /*l*/, int result, std::size_t* /*processed*/) {
  if (operation == BIO_CB_READ || operation == BIO_CB_WRITE) ERR_clear_error();
  return result;
}

void report_certificate(const X509* theirs, const std::string& why) {
  std::array<char, 65> name{};
  if (theirs != nullptr)
    X509_NAME_get_text_by_NID(X509_get_subject_name(theirs), NID_commonName, name.data(),
                              name.size());
  std::unique_lock lock(guard);
  const auto report = report_to;
  lock.unlock();
  if (report) report(name.data(), why);
}

int on_verified(int valid, X509_STORE_CTX* check) {
  if (valid == 0) {
    const int error = X509_STORE_CTX_get_error(check);
    const bool by_time =
        error == X509_V_ERR_CERT_HAS_EXPIRED || error == X509_V_ERR_CERT_NOT_YET_VALID;
    report_certificate(X509_STORE_CTX_get0_cert(check),
                       std::string("its certificate is rejected: ") +
                           X509_verify_cert_error_string(error) +
                           (by_time ? "" : "; both hosts need certificates of one CA"));
  }
  return valid;
}

void on_state(const SSL* connection, int where, int result) {
  if (where == SSL_CB_READ_ALERT && result >> 8 == SSL3_AL_FATAL) {
    report_certificate(SSL_get0_peer_certificate(connection),
                       std::string("it rejects this host's TLS certificate: ") +
                           SSL_alert_desc_string_long(result));
  }
  auto* self = const_cast<SSL*>(connection);  // as OpenSSL's callback has it
  if ((where & SSL_CB_HANDSHAKE_DONE) != 0 && of(connection) != nullptr) {
    end(of(connection), true);
    SSL_set_ex_data(self, own_index, nullptr);
  }
  if ((where & SSL_CB_HANDSHAKE_START) == 0) return;
  SSL_set_verify(self, SSL_get_verify_mode(connection), on_verified);
  // A handshake begins when the connection has its socket.
  for (BIO* bio : {SSL_get_rbio(connection), SSL_get_wbio(connection)}) {
    if (bio == nullptr) continue;
    BIO_set_callback_ex(bio, around_io);
  }
}

/// OpenSSL calls this for each connection that is made anywhere in the process …
void on_connection(void* connection, void* /*value*/, CRYPTO_EX_DATA* values, int index, long /*l*/,
                   void* /*p*/) {
  if (guarded_socket < 0) return;
  last_guarded = static_cast<SSL*>(connection);
  auto* h = new handshake{guarded_socket};
  CRYPTO_set_ex_data(values, index, h);
  begin(*h);
  SSL_set_info_callback(static_cast<SSL*>(connection), on_state);
}

/// … and this when it is gone.
void on_free(void* /*connection*/, void* value, CRYPTO_EX_DATA* /*values*/, int /*index*/,
             long /*l*/, void* /*p*/) {
  if (value != nullptr) end(static_cast<const handshake*>(value), false);
}

}  // namespace

void guard_tls(const std::shared_ptr<host_counters>& counters, std::size_t hosts,
               std::function<void(const std::string&, const std::string&)> on_failure) {
  static const int index =
      CRYPTO_get_ex_new_index(CRYPTO_EX_INDEX_SSL, 0, nullptr, on_connection, nullptr, on_free);
  if (index < 0) throw std::runtime_error("OpenSSL takes no callback for its connections");
  own_index = index;
  const std::lock_guard lock(guard);
  handshakes_max = std::max(handshakes_allowed, hosts);
  counted_in = counters;
  report_to = std::move(on_failure);
}

void end_handshakes() {
  const std::lock_guard lock(guard);
  for (auto* one : under_way) one->give_up();
}

tls_guard_scope::tls_guard_scope(int socket) {
  guarded_socket = socket;
  last_guarded = nullptr;
}

SSL* tls_guard_scope::connection() {
  return last_guarded;
}

tls_guard_scope::~tls_guard_scope() {
  guarded_socket = -1;
}

}  // namespace starling::actors
