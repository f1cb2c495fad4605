#include "deploy/fleet/provision/certificate_driver.hpp"

#include <openssl/bio.h>
#include <openssl/bn.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <ctime>
#include <memory>
#include <stdexcept>
#include <utility>

namespace starling::deploy {

namespace {

template <class T>
using owned = std::unique_ptr<T, void (*)(T*)>;
using card = owned<X509>;
using key_pair = owned<EVP_PKEY>;
using made_text = messages::result<std::string, std::string>;

void require(bool well) {
  if (!well) throw std::runtime_error("OpenSSL cannot make a certificate");
}

std::string text_of(BIO* from) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(from, &data);
  return {data, static_cast<std::size_t>(size)};
}

/// OpenSSL would ask for a passphrase on the terminal.
int nobody_to_ask(char* /*into*/, int /*size*/, int /*writing*/, void* /*own*/) {
  return -1;
}

key_pair read_key(const std::string& text) {
  const owned<BIO> from(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), BIO_free_all);
  key_pair key(PEM_read_bio_PrivateKey(from.get(), nullptr, nobody_to_ask, nullptr), EVP_PKEY_free);
  ERR_clear_error();
  return key;
}

card read_card(const std::string& text) {
  const owned<BIO> from(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), BIO_free_all);
  card read(PEM_read_bio_X509(from.get(), nullptr, nobody_to_ask, nullptr), X509_free);
  ERR_clear_error();
  return read;
}

/// A blank card with what all have: number, times, name and key.
card begin(const certificate_terms& terms, EVP_PKEY* key) {
  card made(X509_new(), X509_free);
  require(made != nullptr && X509_set_version(made.get(), X509_VERSION_3) == 1);
  constexpr int number_bits = 159;  // 20 bytes at most, and positive
  const owned<BIGNUM> number(BN_new(), BN_free);
  require(BN_rand(number.get(), number_bits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1);
  require(BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(made.get())) != nullptr);
  const auto set = [](ASN1_TIME* into, std::chrono::sys_seconds when) {
    require(ASN1_TIME_set(into, static_cast<std::time_t>(when.time_since_epoch().count())) !=
            nullptr);
  };
  set(X509_getm_notBefore(made.get()), terms.from);
  set(X509_getm_notAfter(made.get()), terms.until);
  require(X509_set_pubkey(made.get(), key) == 1);
  return made;
}

bool name(X509* made, const std::string& common_name) {
  const auto* text = reinterpret_cast<const unsigned char*>(common_name.data());
  return X509_NAME_add_entry_by_NID(X509_get_subject_name(made), NID_commonName, MBSTRING_UTF8,
                                    text, static_cast<int>(common_name.size()), -1, 0) == 1;
}

void extend(X509* made, X509* issuer,
            std::initializer_list<std::pair<int, const char*>> extensions) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  X509V3_set_ctx(&context, issuer, made, nullptr, nullptr, 0);
  for (const auto& [what, value] : extensions) {
    const owned<X509_EXTENSION> said(X509V3_EXT_conf_nid(nullptr, &context, what, value),
                                     X509_EXTENSION_free);
    require(said != nullptr && X509_add_ext(made, said.get(), -1) == 1);
  }
}

void free_names(GENERAL_NAMES* all) {
  GENERAL_NAMES_free(all);
}

/// Built by hand: in OpenSSL's own notation a comma in a name would begin another.
void add_addresses(X509* made, const std::vector<std::string>& addresses) {
  if (addresses.empty()) return;
  const owned<GENERAL_NAMES> all(GENERAL_NAMES_new(), free_names);
  require(all != nullptr);
  for (const auto& address : addresses) {
    owned<GENERAL_NAME> one(GENERAL_NAME_new(), GENERAL_NAME_free);
    require(one != nullptr);
    if (ASN1_OCTET_STRING* number = a2i_IPADDRESS(address.c_str()); number != nullptr) {
      GENERAL_NAME_set0_value(one.get(), GEN_IPADD, number);
    } else {
      ASN1_IA5STRING* text = ASN1_IA5STRING_new();
      require(text != nullptr &&
              ASN1_STRING_set(text, address.data(), static_cast<int>(address.size())) == 1);
      GENERAL_NAME_set0_value(one.get(), GEN_DNS, text);
    }
    require(sk_GENERAL_NAME_push(all.get(), one.get()) > 0);
    static_cast<void>(one.release());  // the list has it
  }
  ERR_clear_error();
  require(X509_add1_ext_i2d(made, NID_subject_alt_name, all.get(), 0, X509V3_ADD_DEFAULT) == 1);
}

std::string sign(X509* made, EVP_PKEY* key) {
  require(X509_sign(made, key, EVP_sha256()) > 0);
  const owned<BIO> into(BIO_new(BIO_s_mem()), BIO_free_all);
  require(into != nullptr && PEM_write_bio_X509(into.get(), made) == 1);
  return text_of(into.get());
}

messages::failure<std::string> unnamed(const std::string& common_name) {
  ERR_clear_error();
  return {"'" + common_name + "' is not a valid certificate name: 1 … 64 characters of UTF-8"};
}

made_text issue_certificate(const key_pair& own, const certificate_terms& terms,
                            const certificate_authority& by) {
  const auto issuer = read_card(by.certificate);
  const auto signer = read_key(by.key);
  if (!own || !signer) return messages::failure<std::string>{"there is no private key in PEM"};
  if (!issuer) return messages::failure<std::string>{"there is no certificate in PEM"};
  if (X509_check_private_key(issuer.get(), signer.get()) != 1) {
    ERR_clear_error();
    return messages::failure<std::string>{"the key is not that of the authority's certificate"};
  }
  const auto made = begin(terms, own.get());
  if (!name(made.get(), terms.name)) return unnamed(terms.name);
  require(X509_set_issuer_name(made.get(), X509_get_subject_name(issuer.get())) == 1);
  extend(made.get(), issuer.get(),
         {{NID_basic_constraints, "critical,CA:FALSE"},
          {NID_key_usage, "critical,digitalSignature"},
          {NID_ext_key_usage, "serverAuth,clientAuth"},
          {NID_subject_key_identifier, "hash"},
          {NID_authority_key_identifier, "keyid:always"}});
  add_addresses(made.get(), terms.addresses);
  return sign(made.get(), signer.get());
}

}  // namespace

std::string fresh_tls_key() {
  const key_pair key(EVP_EC_gen("P-256"), EVP_PKEY_free);
  const owned<BIO> into(BIO_new(BIO_s_mem()), BIO_free_all);
  require(key != nullptr && into != nullptr);
  require(PEM_write_bio_PrivateKey(into.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) ==
          1);
  return text_of(into.get());
}

made_text authority_certificate(const std::string& key, const certificate_terms& terms) {
  const auto own = read_key(key);
  if (!own) return messages::failure<std::string>{"there is no private key in PEM"};
  const auto made = begin(terms, own.get());
  if (!name(made.get(), terms.name)) return unnamed(terms.name);
  require(X509_set_issuer_name(made.get(), X509_get_subject_name(made.get())) == 1);
  extend(made.get(), made.get(),
         {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
          {NID_key_usage, "critical,keyCertSign,cRLSign"},
          {NID_subject_key_identifier, "hash"}});
  std::string permitted = "critical";
  for (const auto& address : terms.permitted) {
    if (address.find(',') != std::string::npos)
      return messages::failure{"'" + address + "' is not a host"};
    const owned<ASN1_OCTET_STRING> number(a2i_IPADDRESS(address.c_str()), ASN1_OCTET_STRING_free);
    const auto* mask = number == nullptr        ? ""
                       : number->length > 4     ? "/ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff"
                       : number->data[0] == 127 ? "/255.0.0.0"
                                                : "/255.255.255.255";
    permitted.append(number == nullptr ? ",permitted;DNS:" : ",permitted;IP:")
        .append(address)
        .append(mask);
  }
  if (!terms.permitted.empty())
    extend(made.get(), made.get(), {{NID_name_constraints, permitted.c_str()}});
  ERR_clear_error();
  return sign(made.get(), own.get());
}

bool names_host(const std::string& certificate, const std::string& host) {
  const auto read = read_card(certificate);
  const bool named =
      read && (X509_check_ip_asc(read.get(), host.c_str(), 0) == 1 ||
               X509_check_host(read.get(), host.c_str(), host.size(), 0, nullptr) == 1);
  ERR_clear_error();
  return named;
}

made_text host_certificate(const std::string& key, const certificate_terms& terms,
                           const certificate_authority& by) {
  return issue_certificate(read_key(key), terms, by);
}

made_text requested_certificate(const std::string& public_key, const certificate_terms& terms,
                                const certificate_authority& by) {
  const auto* next = reinterpret_cast<const unsigned char*>(public_key.data());
  const key_pair own(d2i_PUBKEY(nullptr, &next, static_cast<long>(public_key.size())),
                     EVP_PKEY_free);
  ERR_clear_error();
  if (!own) return messages::failure<std::string>{"there is no public key in DER"};
  return issue_certificate(own, terms, by);
}

messages::result<std::chrono::sys_seconds, std::string> expiry(const std::string& certificate) {
  const auto read = read_card(certificate);
  std::tm parts{};
  if (!read || ASN1_TIME_to_tm(X509_get0_notAfter(read.get()), &parts) != 1) {
    return messages::failure<std::string>{"there is no certificate in PEM"};
  }
  return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&parts)));
}

}  // namespace starling::deploy
