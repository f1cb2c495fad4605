#include "actors/network/host/caf/tls_files_driver.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <ctime>
#include <memory>
#include <stdexcept>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>

#include "actors/network/host/wire/address.hpp"

namespace starling::actors {

namespace {

using fault = std::optional<tls_fault>;
using context = std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)>;
using verification = std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)>;

/// OpenSSL would ask for a passphrase on the terminal.
int nobody_to_ask(char* /*into*/, int /*size*/, int /*writing*/, void* asked) {
  *static_cast<bool*>(asked) = true;
  return -1;
}

/// What OpenSSL has said first: the cause. `nothing`: the words for a file without anything of its
/// kind.
std::string cause(const std::string& nothing) {
  const auto code = ERR_peek_error();
  ERR_clear_error();
  const int why = ERR_GET_REASON(code);
  const bool none =
      (ERR_GET_LIB(code) == ERR_LIB_PEM && why == PEM_R_NO_START_LINE) ||
      (ERR_GET_LIB(code) == ERR_LIB_X509 && why == X509_R_NO_CERTIFICATE_OR_CRL_FOUND);
  if (none || why == ERR_R_UNSUPPORTED) return nothing;
  const char* reason = ERR_reason_error_string(code);
  return std::string("cannot be used: ") + (reason != nullptr ? reason : "OpenSSL rejects it");
}

std::string date_of(const ASN1_TIME* when) {
  std::tm parts{};
  std::array<char, 32> text{};
  if (ASN1_TIME_to_tm(when, &parts) != 1) return "a date that cannot be read";
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%d %H:%M UTC", &parts)};
}

fault load_key(SSL_CTX* into, const tls_paths& files) {
  const auto wrong = [&files](const std::string& why) {
    return tls_fault{tls_file::key, files.key.string() + ": " + why};
  };
  bool asked = false;
  SSL_CTX_set_default_passwd_cb(into, nobody_to_ask);
  SSL_CTX_set_default_passwd_cb_userdata(into, &asked);
  const bool read = SSL_CTX_use_PrivateKey_file(into, files.key.c_str(), SSL_FILETYPE_PEM) == 1;
  SSL_CTX_set_default_passwd_cb_userdata(into, nullptr);
  if (asked) {
    ERR_clear_error();
    return wrong(
        "is locked with a passphrase, which a host cannot ask for; `openssl pkey -in LOCKED -out "
        "KEY` writes it without");
  }
  const auto code = ERR_peek_last_error();
  const bool unfit =
      ERR_GET_LIB(code) == ERR_LIB_X509 && (ERR_GET_REASON(code) == X509_R_KEY_VALUES_MISMATCH ||
                                            ERR_GET_REASON(code) == X509_R_KEY_TYPE_MISMATCH);
  if (!read && !unfit) return wrong(cause("has no private key in PEM"));
  if (!read || SSL_CTX_check_private_key(into) != 1) {
    ERR_clear_error();
    return wrong("is not the key of " + files.certificate.string());
  }
  return std::nullopt;
}

/// Why one side that has the same authority would not believe the other, as OpenSSL says it.
fault refusal(const tls_paths& files, X509_STORE_CTX* checked, const std::string& role) {
  const int why = X509_STORE_CTX_get_error(checked);
  const bool own = X509_STORE_CTX_get_error_depth(checked) == 0;
  const auto* at = X509_STORE_CTX_get_current_cert(checked);
  const auto& path = own ? files.certificate : files.authority;
  const auto wrong = [&](const std::string& text) {
    return tls_fault{own ? tls_file::certificate : tls_file::authority,
                     path.string() + ": " + text};
  };
  switch (why) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return wrong("has expired, at " + date_of(X509_get0_notAfter(at)));
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return wrong("is not valid before " + date_of(X509_get0_notBefore(at)));
    case X509_V_ERR_INVALID_PURPOSE:
      return wrong("is not for the side that " + role + ", as its key usage says");
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:
      return tls_fault{tls_file::certificate, files.certificate.string() +
                                                  ": is not signed by an authority in " +
                                                  files.authority.string()};
    default:
      return wrong(X509_verify_cert_error_string(why));
  }
}

/// `purpose`: what the other side would check it for, "ssl_server" or "ssl_client".
fault verify(SSL_CTX* loaded, const tls_paths& files, const char* purpose, const char* role) {
  const verification check(X509_STORE_CTX_new(), &X509_STORE_CTX_free);
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(loaded, &chain);
  if (!check || X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(loaded),
                                    SSL_CTX_get0_certificate(loaded), chain) != 1) {
    throw std::runtime_error("OpenSSL has no memory to check a certificate");
  }
  X509_STORE_CTX_set_default(check.get(), purpose);
  if (X509_verify_cert(check.get()) == 1) return std::nullopt;
  ERR_clear_error();
  return refusal(files, check.get(), role);
}

/// As who connects checks it.
bool names(X509* certificate, const std::string& host) {
  if (ASN1_OCTET_STRING* address = a2i_IPADDRESS(host.c_str()); address != nullptr) {
    ASN1_OCTET_STRING_free(address);
    return X509_check_ip_asc(certificate, host.c_str(), 0) == 1;
  }
  return X509_check_host(certificate, host.data(), host.size(), 0, nullptr) == 1;
}

void add_names(const transports::endpoint& at, std::vector<std::string>& names) {
  if (at.kind == transports::channel_kind::wss) names.push_back(at.host);
  for (const auto& part : at.parts) add_names(part, names);
}

}  // namespace

std::optional<tls_fault> find_tls_fault(const host_settings& settings, const hosts_options& hosts,
                                        const residence& home) {
  if (!settings.tls()) return std::nullopt;
  tls_duties duties{false, false};
  for (std::size_t i = 0; i < hosts.list.size(); ++i) {
    if (i == home.here() || !home.speaks_with(i)) continue;
    (i < home.here() ? duties.connects : duties.listens) = true;  // of two the later one connects
  }
  // Who listens elsewhere than the file says may stand behind a proxy that has the name.
  const auto listed = parse_address(hosts.list[home.here()].address);
  if (settings.listen.empty() && listed && listed->channel) {
    add_names(*listed->channel, duties.names);
  }
  return find_tls_fault({settings.certificate, settings.key, settings.authority}, duties);
}

std::optional<tls_fault> find_tls_fault(const tls_paths& files, const tls_duties& duties) {
  const context made(SSL_CTX_new(TLS_method()), &SSL_CTX_free);
  if (!made) throw std::runtime_error("OpenSSL cannot begin");
  ERR_clear_error();
  const std::string none = "has no certificate in PEM";
  if (SSL_CTX_use_certificate_chain_file(made.get(), files.certificate.c_str()) != 1) {
    return tls_fault{tls_file::certificate, files.certificate.string() + ": " + cause(none)};
  }
  if (auto wrong = load_key(made.get(), files)) return wrong;
  if (SSL_CTX_load_verify_locations(made.get(), files.authority.c_str(), nullptr) != 1) {
    return tls_fault{tls_file::authority, files.authority.string() + ": " + cause(none)};
  }
  if (duties.listens) {
    if (auto wrong = verify(made.get(), files, "ssl_server", "listens")) return wrong;
  }
  if (duties.connects) {
    if (auto wrong = verify(made.get(), files, "ssl_client", "connects")) return wrong;
  }
  for (const auto& name : duties.names) {
    if (names(SSL_CTX_get0_certificate(made.get()), name)) continue;
    return tls_fault{tls_file::certificate,
                     files.certificate.string() + ": does not name " + name +
                         ", by which the others look for this host (subjectAltName)"};
  }
  return std::nullopt;
}

std::uint64_t certificate_expiry(const std::filesystem::path& file) {
  const context made(SSL_CTX_new(TLS_method()), &SSL_CTX_free);
  std::tm parts{};
  const bool read =
      made && SSL_CTX_use_certificate_chain_file(made.get(), file.c_str()) == 1 &&
      ASN1_TIME_to_tm(X509_get0_notAfter(SSL_CTX_get0_certificate(made.get())), &parts) == 1;
  ERR_clear_error();
  return read ? static_cast<std::uint64_t>(::timegm(&parts)) : 0;
}

}  // namespace starling::actors
