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

// `*list` is to be freed where the answer is 0.
int AskResolver(const Endpoint& endpoint, int flags, addrinfo** list) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags | AI_NUMERICSERV;
  const std::string port = std::to_string(endpoint.port);
  return getaddrinfo(endpoint.host.c_str(), port.c_str(), &hints, list);
}

Result<std::vector<SocketAddress>> LookUp(const Endpoint& endpoint, int flags) {
  addrinfo* list = nullptr;
  const int error = AskResolver(endpoint, flags, &list);
  if (error != 0) return Status(StatusCode::kUnavailable, LookupFailure(error));
  std::vector<SocketAddress> found;
  for (const addrinfo* at = list; at != nullptr; at = at->ai_next) {
    SocketAddress address{{}, at->ai_addrlen};
    std::memcpy(&address.storage, at->ai_addr, at->ai_addrlen);
    found.push_back(address);
  }
  freeaddrinfo(list);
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

// Without AI_ADDRCONFIG, by which a host without a network knows no names at all.
bool IsUnknownName(const Endpoint& endpoint) {
  addrinfo* list = nullptr;
  const int error = AskResolver(endpoint, 0, &list);
  if (error == 0) freeaddrinfo(list);
  return IsNoSuchName(error);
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
