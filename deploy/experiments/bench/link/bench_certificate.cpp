#include "deploy/experiments/bench/link/bench_certificate.hpp"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <cstdlib>
#include <memory>
#include <stdexcept>
#include <string>
#include <system_error>
#include <utility>

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

template <class T>
using owned = std::unique_ptr<T, void (*)(T*)>;

/// A certificate that is its own authority, for both sides, and its key.
void write_certificate(const fs::path& certificate, const fs::path& key) {
  const owned<EVP_PKEY> pair(EVP_EC_gen("P-256"), EVP_PKEY_free);
  const owned<X509> card(X509_new(), X509_free);
  X509_set_version(card.get(), 2);
  ASN1_INTEGER_set(X509_get_serialNumber(card.get()), 1);
  X509_gmtime_adj(X509_getm_notBefore(card.get()), -60);
  X509_gmtime_adj(X509_getm_notAfter(card.get()), 86'400);
  X509_set_pubkey(card.get(), pair.get());
  auto* name = X509_get_subject_name(card.get());
  const auto* host = reinterpret_cast<const unsigned char*>("bench");
  X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC, host, -1, -1, 0);
  X509_set_issuer_name(card.get(), name);
  for (const auto& [what, value] : {std::pair(NID_basic_constraints, "critical,CA:TRUE"),
                                    std::pair(NID_subject_alt_name, "IP:127.0.0.1")}) {
    const owned<X509_EXTENSION> said(X509V3_EXT_conf_nid(nullptr, nullptr, what, value),
                                     X509_EXTENSION_free);
    X509_add_ext(card.get(), said.get(), -1);
  }
  const bool made = X509_sign(card.get(), pair.get(), EVP_sha256()) > 0;
  const owned<BIO> to(BIO_new_file(certificate.c_str(), "w"), BIO_free_all);
  const owned<BIO> secret(BIO_new_file(key.c_str(), "w"), BIO_free_all);
  if (!made || !to || !secret || PEM_write_bio_X509(to.get(), card.get()) != 1 ||
      PEM_write_bio_PrivateKey(secret.get(), pair.get(), nullptr, nullptr, 0, nullptr, nullptr) !=
          1) {
    throw std::runtime_error("no certificate could be made");
  }
}

}  // namespace

bench_certificate::bench_certificate() {
  auto pattern = (fs::temp_directory_path() / "starling-bench-XXXXXX").string();
  if (mkdtemp(pattern.data()) == nullptr) throw std::runtime_error("no temporary folder");
  folder_ = pattern;
  write_certificate(certificate(), key());
}

bench_certificate::~bench_certificate() {
  std::error_code ignored;
  fs::remove_all(folder_, ignored);
}

}  // namespace starling::deploy
