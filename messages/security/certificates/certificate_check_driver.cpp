#include "messages/security/certificates/certificate_check_driver.hpp"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <memory>

namespace starling::messages {

namespace {

using owned_certificate = std::unique_ptr<X509, decltype(&X509_free)>;

owned_certificate certificate_from_pem(const std::string& pem) {
  const auto no_passphrase = [](char*, int, int, void*) { return -1; };  // or OpenSSL would prompt
  const std::unique_ptr<BIO, decltype(&BIO_free_all)> input(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free_all);
  return {input ? PEM_read_bio_X509(input.get(), nullptr, no_passphrase, nullptr) : nullptr,
          X509_free};
}

bool certifies_key(const X509* certificate, const std::string& der) {
  const auto* next = reinterpret_cast<const unsigned char*>(der.data());
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      d2i_PUBKEY(nullptr, &next, static_cast<long>(der.size())), EVP_PKEY_free);
  const EVP_PKEY* certified = X509_get0_pubkey(certificate);
  return key && certified != nullptr && EVP_PKEY_eq(certified, key.get()) == 1;
}

bool certifies_address(X509* certificate, const std::string& address) {
  constexpr int not_an_ip_address = -2;
  const int found = X509_check_ip_asc(certificate, address.c_str(), 0);
  if (found != not_an_ip_address) return found == 1;
  return X509_check_host(certificate, address.data(), address.size(),
                         X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, nullptr) == 1;
}

bool is_issued_by(X509* certificate, X509* authority, std::chrono::sys_seconds at) {
  const std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> trusted(X509_STORE_new(),
                                                                        X509_STORE_free);
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> check(X509_STORE_CTX_new(),
                                                                              X509_STORE_CTX_free);
  if (!trusted || !check || X509_STORE_add_cert(trusted.get(), authority) != 1 ||
      X509_STORE_CTX_init(check.get(), trusted.get(), certificate, nullptr) != 1) {
    return false;
  }
  X509_STORE_CTX_set_time(check.get(), 0, static_cast<std::time_t>(at.time_since_epoch().count()));
  return X509_verify_cert(check.get()) == 1;
}

}  // namespace

bool certificate_meets(const std::string& certificate, const certificate_requirements& required) {
  const auto own = certificate_from_pem(certificate);
  const auto authority = certificate_from_pem(required.authority);
  const auto is_named = [&own](const std::string& address) {
    return certifies_address(own.get(), address);
  };
  const bool meets = own && authority && certifies_key(own.get(), required.public_key) &&
                     is_issued_by(own.get(), authority.get(), required.at) &&
                     std::ranges::all_of(required.addresses, is_named);
  ERR_clear_error();
  return meets;
}

}  // namespace starling::messages
