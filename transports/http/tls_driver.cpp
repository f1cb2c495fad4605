#include "transports/http/tls_driver.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "transports/ip/byte_stream_driver.hpp"

namespace starling::transports {

namespace {

[[noreturn]] void throw_tls_error(const std::string& what) {
  const char* reason = ERR_reason_error_string(ERR_peek_last_error());
  ERR_clear_error();
  throw std::runtime_error(what + " in PEM: " + (reason != nullptr ? reason : "unknown error"));
}

}  // namespace

std::shared_ptr<tls_context> https_server_context(const std::string& certificate,
                                                  const std::string& key) {
  SSL_CTX* native = SSL_CTX_new(TLS_server_method());
  auto context = adopt_tls_context(native);
  // Loading a key compares it only with a certificate of the same algorithm.
  if (SSL_CTX_use_certificate_chain_file(native, certificate.c_str()) != 1 ||
      SSL_CTX_use_PrivateKey_file(native, key.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(native) != 1)
    throw_tls_error("'" + certificate + "' and '" + key + "' are not a certificate and its key");
  return context;
}

std::shared_ptr<tls_context> https_client_context(const std::string& authority) {
  SSL_CTX* native = SSL_CTX_new(TLS_client_method());
  auto context = adopt_tls_context(native);
  SSL_CTX_set_verify(native, SSL_VERIFY_PEER, nullptr);
  // The file may hold an issuing CA without its root.
  if (!authority.empty())
    X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(native), X509_V_FLAG_PARTIAL_CHAIN);
  const int loaded = authority.empty() ? SSL_CTX_set_default_verify_paths(native)
                                       : SSL_CTX_load_verify_file(native, authority.c_str());
  if (loaded != 1) throw_tls_error("'" + authority + "' holds no authority");
  return context;
}

}  // namespace starling::transports
