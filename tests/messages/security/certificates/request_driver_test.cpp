#include "messages/security/certificates/request_driver.hpp"

#include <doctest/doctest.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <memory>
#include <string>

#include "messages/security/files/key_text.hpp"
#include "messages/text/base64.hpp"
#include "tests/support/utf16.hpp"

using namespace starling::messages;

namespace {

using tls_key = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using memory_bio = std::unique_ptr<BIO, decltype(&BIO_free_all)>;

tls_key key_on(const char* curve) {
  return {EVP_EC_gen(curve), EVP_PKEY_free};
}

std::string text_in(const memory_bio& written) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(written.get(), &data);
  return {data, static_cast<std::size_t>(size)};
}

std::string pem_of(const tls_key& key) {
  const memory_bio out(BIO_new(BIO_s_mem()), BIO_free_all);
  REQUIRE(PEM_write_bio_PrivateKey(out.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr));
  return text_in(out);
}

signing_pair host_key(unsigned char number) {
  signing_seed seed;
  seed.mutate()[0] = std::byte{number};
  return signing_pair(seed);
}

std::string request_of(const std::string& name, const signing_pair& host, const tls_key& key) {
  const auto pem = write_certificate_request(name, host, pem_of(key));
  REQUIRE(pem);
  return *pem;
}

/// The URI as the format's description gives it.
std::string uri_of(const std::string& name, const signing_pair& host, const tls_key& key) {
  const auto shown = to_hex(host.public_key().bytes());
  const auto statement = "starling/certificate-request/1\n" + shown + '\n' +
                         to_hex(text_bytes(*tls_public_key_of(pem_of(key)))) + '\n' + name;
  return "URI:starling:request/1/" + to_hex(peer_id_of(host.public_key()).bytes()) + '/' + shown +
         '/' + to_hex(host.sign(text_bytes(statement)).bytes());
}

/// A request with any content, correctly signed by `key`.
std::string crafted(const std::string& name, const tls_key& key, const std::string& names,
                    const EVP_MD* digest = EVP_sha256()) {
  const std::unique_ptr<X509_REQ, decltype(&X509_REQ_free)> request(X509_REQ_new(), X509_REQ_free);
  X509_REQ_set_pubkey(request.get(), key.get());
  if (!name.empty()) {
    X509_NAME_add_entry_by_NID(X509_REQ_get_subject_name(request.get()), NID_commonName,
                               MBSTRING_UTF8, sodium_bytes(text_bytes(name)),
                               static_cast<int>(name.size()), -1, 0);
  }
  if (!names.empty()) {
    auto* list = sk_X509_EXTENSION_new_null();
    sk_X509_EXTENSION_push(
        list, X509V3_EXT_conf_nid(nullptr, nullptr, NID_subject_alt_name, names.c_str()));
    X509_REQ_add_extensions(request.get(), list);
    sk_X509_EXTENSION_pop_free(list, X509_EXTENSION_free);
  }
  REQUIRE(X509_REQ_sign(request.get(), key.get(), digest) > 0);
  const memory_bio out(BIO_new(BIO_s_mem()), BIO_free_all);
  REQUIRE(PEM_write_bio_X509_REQ(out.get(), request.get()) == 1);
  return text_in(out);
}

std::string replaced(std::string text, const std::string& old, const std::string& with) {
  for (auto at = text.find(old); at != text.npos; at = text.find(old, at + with.size())) {
    text.replace(at, old.size(), with);
  }
  return text;
}

constexpr auto begin_line = "-----BEGIN CERTIFICATE REQUEST-----";
constexpr auto end_line = "-----END CERTIFICATE REQUEST-----";

std::string der_in(const std::string& pem) {
  return *decode_base64(replaced(replaced(replaced(pem, begin_line, ""), end_line, ""), "\n", ""));
}

std::string as_pem(const std::string& der) {
  return begin_line + encode_base64(text_bytes(der)) + end_line;
}

void check_rejected(const std::string& text, const std::string& reason) {
  const auto read = read_certificate_request(text);
  CAPTURE(reason);
  REQUIRE_FALSE(read);
  CHECK_MESSAGE(read.error().find(reason) != std::string::npos, read.error());
}

}  // namespace

TEST_CASE("a request gives back the name, the peer id and the public TLS key") {
  const auto key = key_on("P-256");
  const auto host = host_key(1);
  for (const std::string& name :
       {std::string("ant"), std::string("Zürich,a=b"), std::string(64, 'x')}) {
    const auto pem = request_of(name, host, key);
    const auto read = read_certificate_request(pem);
    REQUIRE(read);
    CHECK(read->name == name);
    CHECK(read->peer == peer_id_of(host.public_key()));
    CHECK(read->tls_public_key == *tls_public_key_of(pem_of(key)));
    CHECK(read->pem == pem);
  }
}

TEST_CASE("a request's fingerprint depends on the name and both keys, and on nothing else") {
  const auto key = key_on("P-256");
  const auto fingerprint = [](const std::string& pem) {
    const auto read = read_certificate_request(pem);
    REQUIRE(read);
    return read->fingerprint;
  };
  const auto first = fingerprint(request_of("ant", host_key(1), key));
  CHECK(first == fingerprint(request_of("ant", host_key(1), key)));
  CHECK(first == fingerprint(crafted("ant", key, "DNS:more," + uri_of("ant", host_key(1), key))));
  CHECK(first != fingerprint(request_of("bee", host_key(1), key)));
  CHECK(first != fingerprint(request_of("ant", host_key(2), key)));
  CHECK(first != fingerprint(request_of("ant", host_key(1), key_on("P-256"))));
}

TEST_CASE("a request survives editors and e-mail") {
  const auto pem = request_of("ant", host_key(1), key_on("P-256"));
  for (const auto& text :
       {replaced(pem, "\n", "\r\n"), replaced(pem, "\n", "\r"), replaced(pem, "\n", " "),
        "\xEF\xBB\xBF" + pem, "\xFF\xFE" + support::as_utf16(pem, false),
        support::as_utf16(pem, true), "Here it is:\n> " + replaced(pem, "\n", "\n> ") + "\nRegards",
        replaced(pem, "CERTIFICATE", "NEW CERTIFICATE")}) {
    const auto read = read_certificate_request(text);
    REQUIRE(read);
    CHECK(read->pem == pem);
  }
}

TEST_CASE("the proof of a host key holds for one name and one TLS key") {
  const auto key = key_on("P-256");
  const auto uri = uri_of("ant", host_key(1), key);
  CHECK(read_certificate_request(crafted("ant", key, uri)));
  check_rejected(crafted("bee", key, uri), "signature of the host key is invalid");
  check_rejected(crafted("ant", key_on("P-256"), uri), "signature of the host key is invalid");
  const auto own = host_key(1).public_key();
  const auto other = host_key(2).public_key();
  const auto claimed =
      replaced(uri, to_hex(peer_id_of(own).bytes()), to_hex(peer_id_of(other).bytes()));
  check_rejected(crafted("ant", key, claimed), "peer id is not that of the host key");
  check_rejected(crafted("ant", key, replaced(claimed, to_hex(own.bytes()), to_hex(other.bytes()))),
                 "signature of the host key is invalid");
}

TEST_CASE("no changed byte makes a request say something else") {
  const auto pem = request_of("ant", host_key(1), key_on("P-256"));
  const auto der = der_in(pem);
  const auto original = read_certificate_request(pem);
  REQUIRE(original);
  for (std::size_t at = 0; at < der.size(); ++at) {
    auto changed = der;
    changed[at] = static_cast<char>(changed[at] ^ 1);
    const auto read = read_certificate_request(as_pem(changed));
    CAPTURE(at);
    if (read) CHECK(read->fingerprint == original->fingerprint);  // a tag outside the signed part
  }
  check_rejected(as_pem(replaced(der, "ant", "bee")), "signature of the TLS key is invalid");
}

TEST_CASE("requests with weak keys or signatures are rejected") {
  const auto key = key_on("P-256");
  const auto uri = uri_of("ant", host_key(1), key);
  check_rejected(crafted("ant", {EVP_RSA_gen(1024), EVP_PKEY_free}, uri),
                 "too weak: RSA with 1024 bits");
  check_rejected(crafted("ant", key_on("P-192"), uri), "too weak: EC with 192 bits");
  check_rejected(crafted("ant", key_on("P-384"), uri), "not supported: EC with 384 bits");
  check_rejected(crafted("ant", key, uri, EVP_sha1()), "ECDSA with SHA-256");
  const auto neutral = "01" + std::string(62, '0');
  check_rejected(
      crafted("ant", key, replaced(uri, to_hex(host_key(1).public_key().bytes()), neutral)),
      "host key is too weak");
  // A second encoding of one key would hide that two hosts share it.
  REQUIRE(EVP_PKEY_set_utf8_string_param(key.get(), "point-format", "compressed") == 1);
  check_rejected(crafted("ant", key, uri), "uncompressed");
}

TEST_CASE("a private key is rejected, also next to a valid request") {
  const auto key = key_on("P-256");
  const auto pem = request_of("ant", host_key(1), key);
  for (const auto& text : {pem_of(key), pem + pem_of(key), secret_text(identity_seeds{}) + pem,
                           support::as_utf16(pem_of(key), false)}) {
    check_rejected(text, "contains a private key");
  }
}

TEST_CASE("a malformed request is rejected with the reason") {
  const auto key = key_on("P-256");
  const auto pem = request_of("ant", host_key(1), key);
  const auto uri = uri_of("ant", host_key(1), key);
  check_rejected("", "has no line -----BEGIN");
  check_rejected(replaced(pem, " REQUEST", ""), "is a certificate");
  check_rejected(pem + pem, "contains 2 requests");
  check_rejected(pem.substr(0, 300), "is truncated");
  check_rejected(replaced(pem, "\nMI", "\n*I"), "not base64");
  check_rejected(as_pem("hello"), "not a PKCS#10 request");
  check_rejected(as_pem(der_in(pem) + "x"), "not a PKCS#10 request");
  check_rejected(crafted("ant", key, ""), "has no peer id");
  check_rejected(crafted("ant", key, uri + ',' + uri), "several peer ids");
  check_rejected(crafted("ant", key, uri + "00"), "malformed peer id");
  check_rejected(crafted("ant", key, replaced(uri, "request/1/", "request/2/")), "version 1");
  check_rejected(crafted("", key, uri), "does not name a host");
  check_rejected(crafted("a\x1b[2J", key, uri), "does not name a host");
  const auto largest = pem + std::string(request_bytes_max - pem.size(), ' ');
  CHECK(read_certificate_request(largest));
  check_rejected(largest + ' ', "too large: 65537 bytes");
}

TEST_CASE("no request is written for an invalid name or TLS key") {
  const auto key = pem_of(key_on("P-256"));
  CHECK_FALSE(write_certificate_request("", host_key(1), key));
  CHECK_FALSE(write_certificate_request(std::string(65, 'x'), host_key(1), key));
  CHECK_FALSE(write_certificate_request("a\xFF", host_key(1), key));
  CHECK_FALSE(write_certificate_request("ant", host_key(1), ""));
  CHECK_FALSE(write_certificate_request("ant", host_key(1), pem_of(key_on("P-192"))));
}
