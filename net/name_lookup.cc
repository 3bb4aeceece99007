#include "net/name_lookup.h"

#include <netdb.h>

#include <cerrno>
#include <cstring>
#include <system_error>

#include "storage/base/text.h"

namespace trifecta::net {
namespace {

bool IsNoSuchName(int error) {
#ifdef EAI_NODATA
  if (error == EAI_NODATA) return true;
#endif
  return error == EAI_NONAME;
}

std::string LookupFailure(int error) {
  if (IsNoSuchName(error)) return "name not known";
  if (error == EAI_AGAIN) return "name not known (the name server does not answer)";
  return StrCat("name not known (", gai_strerror(error), ")");
}

// Appends the addresses to `found`, and returns 0 or the error of getaddrinfo.
int AskResolver(const Endpoint& endpoint, int flags, std::vector<SocketAddress>* found) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags | AI_NUMERICSERV;
  const std::string port = std::to_string(endpoint.port);
  addrinfo* list = nullptr;
  const int error = getaddrinfo(endpoint.host.c_str(), port.c_str(), &hints, &list);
  if (error != 0) return error;
  for (const addrinfo* at = list; at != nullptr; at = at->ai_next) {
    SocketAddress address{{}, at->ai_addrlen};
    std::memcpy(&address.storage, at->ai_addr, at->ai_addrlen);
    found->push_back(address);
  }
  freeaddrinfo(list);
  return 0;
}

Result<std::vector<SocketAddress>> LookUp(const Endpoint& endpoint, int flags) {
  std::vector<SocketAddress> found;
  const int error = AskResolver(endpoint, flags, &found);
  if (error != 0) return Status(StatusCode::kUnavailable, LookupFailure(error));
  return found;
}

}  // namespace

bool SocketAddress::operator==(const SocketAddress& other) const {
  return length == other.length && std::memcmp(&storage, &other.storage, length) == 0;
}

Result<Endpoint> NumericEndpoint(const SocketAddress& address) {
  char host[NI_MAXHOST], port[NI_MAXSERV];
  const int error = getnameinfo(address.get(), address.length, host, sizeof host, port, sizeof port,
                                NI_NUMERICHOST | NI_NUMERICSERV);
  if (error != 0) return Status(StatusCode::kInvalidArgument, gai_strerror(error));
  return Endpoint{host, static_cast<uint16_t>(std::stoi(port))};
}

Result<std::vector<SocketAddress>> ReadAddress(const Endpoint& endpoint) {
  return LookUp(endpoint, AI_NUMERICHOST);
}

Result<std::vector<SocketAddress>> LookUpName(const Endpoint& endpoint, bool any_family) {
  return LookUp(endpoint, any_family ? 0 : AI_ADDRCONFIG);
}

Result<SocketAddress> LookUpListener(const Endpoint& endpoint) {
  std::vector<SocketAddress> found;
  if (const int error = AskResolver(endpoint, AI_PASSIVE, &found); error != 0) {
    return InvalidArgument(StrCat("cannot listen on ", endpoint.host, ": ", gai_strerror(error),
                                  "; specify an address of this machine"));
  }
  // IPv4 where a name has both: "localhost" then is what clients that name 127.0.0.1 reach.
  for (const SocketAddress& address : found) {
    if (address.storage.ss_family == AF_INET) return address;
  }
  return found.front();
}

// Without AI_ADDRCONFIG, by which a host without a network knows no names at all.
bool IsUnknownName(const Endpoint& endpoint) {
  std::vector<SocketAddress> found;
  return IsNoSuchName(AskResolver(endpoint, 0, &found));
}

std::string ConnectionFailure(int error) {
  switch (error) {
    case ECONNREFUSED:
      return "connection refused";
    case EHOSTUNREACH:
      return "no route to host";
    case ENETUNREACH:
      return "network is unreachable";
    case ECONNRESET:
    case EPIPE:
      return "connection reset by the node";
    case ETIMEDOUT:
      return "no response";
    default:
      return std::system_category().message(error);
  }
}

}  // namespace trifecta::net
