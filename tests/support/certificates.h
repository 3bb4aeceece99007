// A certificate authority of a test, and the certificates that it signs: made when they are needed,
// in the test's own folder, so that none expires in the repository.
#pragma once

#include <memory>
#include <string>
#include <vector>

struct evp_pkey_st;
struct x509_st;

namespace trifecta::test {

// The paths of PEM files.
struct CertificateFiles {
  std::string certificate, key;
};

struct CertificateWish {
  std::vector<std::string> machines = {"localhost", "127.0.0.1"};  // names and addresses
  int first_day = -1, last_day = 30;                               // from now on
  std::string usage = "serverAuth,clientAuth";
  std::string passphrase = "";  // of the key
  std::string key_type = "EC";  // or "RSA", "ED25519"
};

class CertificateAuthority {
 public:
  // Writes its own certificate to FOLDER/NAME.pem.
  // With a `parent` it is an intermediate CA.
  CertificateAuthority(const std::string& folder, const std::string& name,
                       const CertificateAuthority* parent = nullptr);

  const std::string& file() const { return file_; }
  // Writes FOLDER/NAME.crt and FOLDER/NAME.key, over what was there.
  CertificateFiles Issue(const std::string& name, const CertificateWish& wish = {}) const;

 private:
  const std::string folder_, name_, file_;
  std::shared_ptr<evp_pkey_st> key_;
  std::shared_ptr<x509_st> certificate_;
};

}  // namespace trifecta::test
