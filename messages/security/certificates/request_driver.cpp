#include "messages/security/certificates/request_driver.hpp"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>
#include <sodium/crypto_core_ed25519.h>
#include <sodium/crypto_hash_sha256.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include "messages/text/base64.hpp"
#include "messages/text/printable.hpp"

namespace starling::messages {

namespace {

template <class T>
using openssl_owned = std::unique_ptr<T, void (*)(T*)>;
using request_step = result<std::string, std::string>;

constexpr std::string_view peer_uri_scheme = "starling:";
constexpr std::string_view peer_uri_version = "request/1/";
constexpr auto request_hint = " (accepted: the .csr file that `starling request` writes)";

failure<std::string> request_error(std::string why) {
  ERR_clear_error();
  return {std::move(why)};
}

void require_openssl(bool succeeded) {
  if (!succeeded) throw std::runtime_error("OpenSSL cannot create a certificate request");
}

/// `encode` is one of OpenSSL's i2d functions. Empty if it fails.
template <class T>
std::string der_of(const T* value, int (*encode)(const T*, unsigned char**)) {
  std::string der(static_cast<std::size_t>(std::max(encode(value, nullptr), 0)), '\0');
  auto* next = reinterpret_cast<unsigned char*>(der.data());
  if (!der.empty()) encode(value, &next);
  return der;
}

std::string request_pem(const std::string& der) {
  constexpr std::size_t line_length = 64;
  const auto digits = encode_base64(text_bytes(der));
  std::string pem = "-----BEGIN CERTIFICATE REQUEST-----\n";
  for (std::size_t at = 0; at < digits.size(); at += line_length) {
    pem.append(digits, at, line_length).push_back('\n');
  }
  return pem + "-----END CERTIFICATE REQUEST-----\n";
}

/// Drops white space, quoting, and all that is not ASCII, such as byte order marks and the zeros of
/// UTF-16. That cannot change what a request says, because it is signed.
std::string pem_characters(std::string_view text) {
  std::string kept;
  for (const char c : text) {
    const auto code = static_cast<unsigned char>(c);
    if (code > ' ' && code < 0x7F && c != '>') kept.push_back(c);
  }
  return kept;
}

request_step request_der(std::string_view file) {
  const auto text = pem_characters(file);
  const auto has = [&text](std::string_view part) { return text.find(part) != text.npos; };
  if (has("PRIVATEKEY-----") || has("starling-key1") || has("starling-file-key1")) {
    return request_error(
        std::string("contains a private key, which must never leave its site. If it was sent, the "
                    "site must create new keys in an empty directory") +
        request_hint);
  }
  std::vector<std::size_t> bodies;
  for (const std::string_view begin :
       {"-----BEGINCERTIFICATEREQUEST-----", "-----BEGINNEWCERTIFICATEREQUEST-----"}) {
    for (auto at = text.find(begin); at != text.npos; at = text.find(begin, at + 1)) {
      bodies.push_back(at + begin.size());
    }
  }
  if (bodies.empty()) {
    return request_error(std::string(has("-----BEGINCERTIFICATE-----")
                                         ? "is a certificate, not a request"
                                         : "has no line -----BEGIN CERTIFICATE REQUEST-----") +
                         request_hint);
  }
  if (bodies.size() > 1) {
    return request_error("contains " + std::to_string(bodies.size()) +
                         " requests (accepted: one request per file)");
  }
  const auto end = text.find("-----END", bodies[0]);
  if (end == text.npos) {
    return request_error("is truncated: it has no line -----END CERTIFICATE REQUEST-----");
  }
  auto der = decode_base64(std::string_view(text).substr(bodies[0], end - bodies[0]));
  if (!der) return request_error("is malformed: the text between BEGIN and END is not base64");
  return *std::move(der);
}

/// Accepts only the named curve with an uncompressed point, so that equal keys have equal bytes.
request_step accepted_public_key(EVP_PKEY* key) {
  constexpr auto p256_prefix = "3059301306072a8648ce3d020106082a8648ce3d03010703420004";
  constexpr int security_bits_min = 112;
  const std::string accepted = " (accepted: ECDSA on the named curve P-256, uncompressed)";
  if (key == nullptr) return request_error("the TLS key is malformed" + accepted);
  auto der = der_of(key, i2d_PUBKEY);
  if (to_hex(text_bytes(der)).starts_with(p256_prefix)) return der;  // decoding checked the point
  const char* type = EVP_PKEY_get0_type_name(key);
  const bool weak = EVP_PKEY_get_security_bits(key) < security_bits_min;
  return request_error(std::string("the TLS key is ") + (weak ? "too weak: " : "not supported: ") +
                       (type != nullptr ? type : "an unknown type") + " with " +
                       std::to_string(EVP_PKEY_get_bits(key)) + " bits" + accepted);
}

result<openssl_owned<EVP_PKEY>, std::string> private_tls_key(std::string_view pem) {
  const auto no_passphrase = [](char*, int, int, void*) { return -1; };  // or OpenSSL would prompt
  const openssl_owned<BIO> input(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())),
                                 BIO_free_all);
  openssl_owned<EVP_PKEY> key(
      input ? PEM_read_bio_PrivateKey(input.get(), nullptr, no_passphrase, nullptr) : nullptr,
      EVP_PKEY_free);
  if (!key) return request_error("there is no private key in PEM without a passphrase");
  return key;
}

bool is_request_name(const std::string& name) {
  return !name.empty() && name.size() <= request_name_bytes_max && printable(name) == name;
}

request_step common_name_of(const X509_REQ* request) {
  const X509_NAME* subject = X509_REQ_get_subject_name(request);
  const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  std::string name;
  if (at >= 0 && X509_NAME_get_index_by_NID(subject, NID_commonName, at) < 0) {
    unsigned char* text = nullptr;
    const int size =
        ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
    if (size > 0) name.assign(reinterpret_cast<const char*>(text), static_cast<std::size_t>(size));
    OPENSSL_free(text);
  }
  if (is_request_name(name)) return name;
  return request_error(
      "does not name a host (accepted: one common name of 1 to 64 bytes of printable UTF-8)");
}

/// What the host key signs. Only the last field has a variable length.
std::string request_statement(const std::string& name, const verification_key& host_key,
                              const std::string& tls_public_key) {
  return "starling/certificate-request/1\n" + to_hex(host_key.bytes()) + '\n' +
         to_hex(text_bytes(tls_public_key)) + '\n' + name;
}

/// In groups, so that it can be read aloud and is not mistaken for a peer id.
std::string statement_fingerprint(const std::string& statement) {
  constexpr std::size_t group_bytes = 4;
  std::array<std::byte, crypto_hash_sha256_BYTES> hash{};
  crypto_hash_sha256(sodium_output(hash), sodium_bytes(text_bytes(statement)), statement.size());
  std::string text;
  for (std::size_t at = 0; at < hash.size(); at += group_bytes) {
    text.append(at == 0 ? "" : "-").append(to_hex(std::span(hash).subspan(at, group_bytes)));
  }
  return text;
}

void free_request_extensions(STACK_OF(X509_EXTENSION) * extensions) {
  sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
}

/// The requested alternative names that are URIs with our scheme, without that scheme.
std::vector<std::string> peer_uris_of(X509_REQ* request) {
  const openssl_owned<STACK_OF(X509_EXTENSION)> extensions(X509_REQ_get_extensions(request),
                                                           free_request_extensions);
  const openssl_owned<GENERAL_NAMES> names(
      static_cast<GENERAL_NAMES*>(
          X509V3_get_d2i(extensions.get(), NID_subject_alt_name, nullptr, nullptr)),
      GENERAL_NAMES_free);
  std::vector<std::string> uris;
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    int type = 0;
    const void* value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), i), &type);
    if (type != GEN_URI) continue;
    const auto* text = static_cast<const ASN1_STRING*>(value);
    const std::string_view uri(reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
                               static_cast<std::size_t>(ASN1_STRING_length(text)));
    if (uri.starts_with(peer_uri_scheme)) uris.emplace_back(uri.substr(peer_uri_scheme.size()));
  }
  return uris;
}

struct host_key_proof {
  peer_id peer;
  verification_key key;
  signature proof;
};

/// Removes the first field of `path`, and the slash after it.
template <class Octets>
bool take_uri_field(std::string_view& path, Octets& field) {
  const auto slash = path.find('/');
  const bool read = slash != path.npos && from_hex(path.substr(0, slash), field.value);
  if (read) path.remove_prefix(slash + 1);
  return read;
}

result<host_key_proof, std::string> host_key_proof_of(X509_REQ* request) {
  const auto uris = peer_uris_of(request);
  if (uris.size() != 1) {
    return request_error(std::string(uris.empty() ? "has no peer id" : "has several peer ids") +
                         request_hint);
  }
  std::string_view path = uris[0];
  if (!path.starts_with(peer_uri_version)) {
    return request_error("has a format that this release cannot read (accepted: version 1)");
  }
  path.remove_prefix(peer_uri_version.size());
  host_key_proof read;
  if (!take_uri_field(path, read.peer) || !take_uri_field(path, read.key) ||
      !from_hex(path, read.proof.value)) {
    return request_error(std::string("has a malformed peer id") + request_hint);
  }
  if (crypto_core_ed25519_is_valid_point(sodium_bytes(read.key.bytes())) != 1) {
    return request_error("the host key is too weak (accepted: an Ed25519 key of prime order)");
  }
  if (read.peer != peer_id_of(read.key)) {
    return request_error(std::string("the peer id is not that of the host key") + request_hint);
  }
  return read;
}

void add_peer_uri(X509_REQ* request, const std::string& uri) {
  const openssl_owned<X509_EXTENSION> extension(
      X509V3_EXT_conf_nid(nullptr, nullptr, NID_subject_alt_name, ("URI:" + uri).c_str()),
      X509_EXTENSION_free);
  STACK_OF(X509_EXTENSION)* list = nullptr;
  require_openssl(extension && X509v3_add_ext(&list, extension.get(), -1) != nullptr);
  const openssl_owned<STACK_OF(X509_EXTENSION)> extensions(list, free_request_extensions);
  require_openssl(X509_REQ_add_extensions(request, extensions.get()) == 1);
}

}  // namespace

std::string request_too_large(std::size_t bytes) {
  return "is too large: " + std::to_string(bytes) + " bytes (accepted: at most " +
         std::to_string(request_bytes_max) + "; a request has about 800)";
}

result<std::string, std::string> tls_public_key_of(std::string_view tls_key) {
  const auto key = private_tls_key(tls_key);
  if (!key) return failure{key.error()};
  return accepted_public_key(key->get());
}

result<std::string, std::string> write_certificate_request(const std::string& name,
                                                           const signing_pair& host_key,
                                                           std::string_view tls_key) {
  if (!is_request_name(name)) {
    return request_error("the name is invalid (accepted: 1 to 64 bytes of printable UTF-8)");
  }
  const auto key = private_tls_key(tls_key);
  if (!key) return failure{key.error()};
  const auto public_key = accepted_public_key(key->get());
  if (!public_key) return failure{public_key.error()};
  const openssl_owned<X509_REQ> request(X509_REQ_new(), X509_REQ_free);
  require_openssl(request && X509_REQ_set_version(request.get(), X509_REQ_VERSION_1) == 1 &&
                  X509_REQ_set_pubkey(request.get(), key->get()) == 1);
  require_openssl(X509_NAME_add_entry_by_NID(
                      X509_REQ_get_subject_name(request.get()), NID_commonName, MBSTRING_UTF8,
                      sodium_bytes(text_bytes(name)), static_cast<int>(name.size()), -1, 0) == 1);
  const auto& verification = host_key.public_key();
  const auto proof = host_key.sign(text_bytes(request_statement(name, verification, *public_key)));
  add_peer_uri(request.get(), std::string(peer_uri_scheme).append(peer_uri_version) +
                                  to_hex(peer_id_of(verification).bytes()) + '/' +
                                  to_hex(verification.bytes()) + '/' + to_hex(proof.bytes()));
  require_openssl(X509_REQ_sign(request.get(), key->get(), EVP_sha256()) > 0);
  return request_pem(der_of(request.get(), i2d_X509_REQ));
}

result<certificate_request, std::string> read_certificate_request(std::string_view text) {
  if (text.size() > request_bytes_max) return failure{request_too_large(text.size())};
  const auto der = request_der(text);
  if (!der) return failure{der.error()};
  const unsigned char* const first = sodium_bytes(text_bytes(*der));
  const unsigned char* next = first;
  const openssl_owned<X509_REQ> request(
      d2i_X509_REQ(nullptr, &next, static_cast<long>(der->size())), X509_REQ_free);
  if (!request || next != first + der->size()) {
    return request_error(std::string("is malformed: it is not a PKCS#10 request") + request_hint);
  }
  EVP_PKEY* key = X509_REQ_get0_pubkey(request.get());
  const auto public_key = accepted_public_key(key);
  if (!public_key) return failure{public_key.error()};
  if (X509_REQ_get_signature_nid(request.get()) != NID_ecdsa_with_SHA256) {
    return request_error("has another signature algorithm (accepted: ECDSA with SHA-256)");
  }
  if (X509_REQ_verify(request.get(), key) != 1) {
    return request_error(
        "the signature of the TLS key is invalid, so the request was changed after it was written; "
        "ask the site to send it again");
  }
  const auto name = common_name_of(request.get());
  if (!name) return failure{name.error()};
  const auto host = host_key_proof_of(request.get());
  if (!host) return failure{host.error()};
  const auto statement = request_statement(*name, host->key, *public_key);
  if (!verify(host->key, text_bytes(statement), host->proof)) {
    return request_error("the signature of the host key is invalid for the name '" + *name +
                         "' and this TLS key; ask the site to send its request again");
  }
  return certificate_request{*name, host->peer, *public_key, statement_fingerprint(statement),
                             request_pem(*der)};
}

}  // namespace starling::messages
