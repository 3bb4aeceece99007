#include "net/tls/certificate.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <memory>

#include "storage/base/text.h"

namespace trifecta::net {
namespace {

// What is quoted of a certificate, which may hold thousands of names of any length.
constexpr int kNamesQuoted = 8;
constexpr size_t kNameBytesQuoted = 100;

std::string Quotable(std::string_view text) {
  std::string shown(text.substr(0, kNameBytesQuoted));
  for (char& c : shown) {
    if (c < ' ' || c > '~') c = '?';
  }
  return shown;
}

std::string_view BytesOf(const ASN1_STRING* text) {
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
          static_cast<size_t>(ASN1_STRING_length(text))};
}

std::string DayOf(const ASN1_TIME* time) {
  tm parts{};
  char day[16];
  if (ASN1_TIME_to_tm(time, &parts) != 1) return "an unknown date";
  strftime(day, sizeof day, "%Y-%m-%d", &parts);
  return day;
}

std::string CommonName(const X509_NAME* name) {
  const int at = X509_NAME_get_index_by_NID(name, NID_commonName, -1);
  if (at < 0) return "";
  return Quotable(BytesOf(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, at))));
}

std::string NameText(const GENERAL_NAME* name) {
  int type = 0;
  const void* value = GENERAL_NAME_get0_value(name, &type);
  if (type == GEN_DNS) return Quotable(BytesOf(static_cast<const ASN1_STRING*>(value)));
  if (type != GEN_IPADD) return "";
  const std::string_view bytes = BytesOf(static_cast<const ASN1_STRING*>(value));
  char text[INET6_ADDRSTRLEN];
  const int family = bytes.size() == 4 ? AF_INET : AF_INET6;
  if (bytes.size() != 4 && bytes.size() != 16) return "";
  return inet_ntop(family, bytes.data(), text, sizeof text) == nullptr ? "" : text;
}

}  // namespace

std::string MachinesOf(const X509* certificate) {
  const std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)> names(
      static_cast<GENERAL_NAMES*>(
          X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)),
      &GENERAL_NAMES_free);
  std::string list;
  const int count = names ? sk_GENERAL_NAME_num(names.get()) : 0;
  for (int i = 0; i < std::min(count, kNamesQuoted); ++i) {
    const std::string name = NameText(sk_GENERAL_NAME_value(names.get(), i));
    if (!name.empty()) list += StrCat(list.empty() ? "" : ", ", name);
  }
  if (count > kNamesQuoted) list += " and others";
  if (list.empty()) list = CommonName(X509_get_subject_name(certificate));
  return list.empty() ? "no host name" : list;
}

std::string ExpiryOf(const X509* certificate) { return DayOf(X509_get0_notAfter(certificate)); }
std::string StartOf(const X509* certificate) { return DayOf(X509_get0_notBefore(certificate)); }

std::string WhyRefused(int error, const X509* certificate, std::string_view host,
                       std::string_view ca_setting) {
  switch (error) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return StrCat("expired on ", ExpiryOf(certificate), "; renew it");
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return StrCat("is not valid until ", StartOf(certificate),
                    "; check the clocks of both machines");
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return StrCat("is for ", MachinesOf(certificate), ", not for ", host,
                    "; connect by one of its names, or issue a certificate that includes this one");
    case X509_V_ERR_INVALID_PURPOSE:
      return "has the wrong key usage; nodes need extendedKeyUsage = serverAuth, clientAuth";
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE: {
      const std::string signer = CommonName(X509_get_issuer_name(certificate));
      return StrCat("is signed by ", signer.empty() ? "an unnamed CA" : StrCat("'", signer, "'"),
                    ", which is not trusted; to trust that CA, specify its certificate with ",
                    ca_setting);
    }
    default:
      return StrCat("was rejected: ", X509_verify_cert_error_string(error));
  }
}

std::string ErrorText(unsigned long error) {
  const char* const text = ERR_reason_error_string(error);
  return text == nullptr ? "" : text;
}

}  // namespace trifecta::net
