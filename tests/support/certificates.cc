#include "tests/support/certificates.h"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/rsa.h>
#include <openssl/x509v3.h>
#include <sys/stat.h>

#include <cstdio>
#include <stdexcept>

namespace trifecta::test {
namespace {

void Require(bool done, const char* what) {
  if (!done) throw std::runtime_error(std::string("cannot make a certificate: ") + what);
}

using Key = std::shared_ptr<EVP_PKEY>;
using Certificate = std::shared_ptr<X509>;

Key NewKey(const std::string& type = "EC") {
  EVP_PKEY* const made = type == "EC"    ? EVP_EC_gen("P-256")
                         : type == "RSA" ? EVP_RSA_gen(2048)
                                         : EVP_PKEY_Q_keygen(nullptr, nullptr, type.c_str());
  Key key(made, &EVP_PKEY_free);
  Require(key != nullptr, "key");
  return key;
}

void Extend(X509* certificate, X509* issuer, int kind, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str());
  Require(extension != nullptr, value.c_str());
  X509_add_ext(certificate, extension, -1);
  X509_EXTENSION_free(extension);
}

// With everything but its extensions and signature.
Certificate Draft(const std::string& name, EVP_PKEY* key, int first_day, int last_day) {
  Certificate made(X509_new(), &X509_free);
  X509_set_version(made.get(), X509_VERSION_3);
  unsigned char serial[8];
  RAND_bytes(serial, sizeof serial);
  serial[0] &= 0x7f;
  BIGNUM* number = BN_bin2bn(serial, sizeof serial, nullptr);
  BN_to_ASN1_INTEGER(number, X509_get_serialNumber(made.get()));
  BN_free(number);
  X509_time_adj_ex(X509_getm_notBefore(made.get()), first_day, 0, nullptr);
  X509_time_adj_ex(X509_getm_notAfter(made.get()), last_day, 0, nullptr);
  X509_NAME_add_entry_by_txt(X509_get_subject_name(made.get()), "CN", MBSTRING_UTF8,
                             reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
  X509_set_pubkey(made.get(), key);
  return made;
}

template <typename Write>
void WritePem(const std::string& path, Write write) {
  std::FILE* file = std::fopen(path.c_str(), "we");
  Require(file != nullptr, path.c_str());
  const int written = write(file);
  Require(std::fclose(file) == 0 && written == 1, path.c_str());
}

std::string AlternativeNames(const std::vector<std::string>& machines) {
  std::string list;
  for (const std::string& machine : machines) {
    const bool address = machine.find_first_not_of("0123456789.") == std::string::npos ||
                         machine.find(':') != std::string::npos;
    list += (list.empty() ? "" : ",") + std::string(address ? "IP:" : "DNS:") + machine;
  }
  return list;
}

}  // namespace

CertificateAuthority::CertificateAuthority(const std::string& folder, const std::string& name,
                                           const CertificateAuthority* parent)
    : folder_(folder), name_(name), file_(folder + "/" + name + ".pem"), key_(NewKey()) {
  certificate_ = Draft(name, key_.get(), -1000, 1000);
  X509* const own = certificate_.get();
  const CertificateAuthority& issuer = parent == nullptr ? *this : *parent;
  X509_set_issuer_name(own, X509_get_subject_name(issuer.certificate_.get()));
  Extend(own, own, NID_basic_constraints, "critical,CA:TRUE");
  Extend(own, own, NID_subject_key_identifier, "hash");
  Require(X509_sign(own, issuer.key_.get(), EVP_sha256()) > 0, "signature");
  WritePem(file_, [&](std::FILE* file) { return PEM_write_X509(file, own); });
}

CertificateFiles CertificateAuthority::Issue(const std::string& name,
                                             const CertificateWish& wish) const {
  const Key key = NewKey(wish.key_type);
  const Certificate made = Draft(name, key.get(), wish.first_day, wish.last_day);
  X509_set_issuer_name(made.get(), X509_get_subject_name(certificate_.get()));
  if (!wish.machines.empty()) {
    Extend(made.get(), certificate_.get(), NID_subject_alt_name, AlternativeNames(wish.machines));
  }
  if (!wish.usage.empty()) Extend(made.get(), certificate_.get(), NID_ext_key_usage, wish.usage);
  Require(X509_sign(made.get(), key_.get(), EVP_sha256()) > 0, "signature");
  const CertificateFiles files{folder_ + "/" + name + ".crt", folder_ + "/" + name + ".key"};
  WritePem(files.certificate, [&](std::FILE* file) { return PEM_write_X509(file, made.get()); });
  WritePem(files.key, [&](std::FILE* file) {
    const std::string& secret = wish.passphrase;
    return PEM_write_PrivateKey(file, key.get(), secret.empty() ? nullptr : EVP_aes_256_cbc(),
                                reinterpret_cast<const unsigned char*>(secret.data()),
                                static_cast<int>(secret.size()), nullptr, nullptr);
  });
  Require(chmod(files.key.c_str(), 0600) == 0, "mode of the key");
  return files;
}

}  // namespace trifecta::test
