// Recognizes what the kubelet sets up in a pod, which would be a misconfiguration elsewhere.
#pragma once

#include <map>
#include <string>

namespace trifecta::daemon {

// Variables by name.
using Environment = std::map<std::string, std::string>;

// Whether the process runs in a pod, where other users of the machine cannot reach its volumes.
bool IsInPod(const Environment& environment);

// Whether `name` is one of the variables that describe a Service, such as X_SERVICE_HOST,
// X_PORT=tcp://... and X_PORT_8000_TCP_ADDR. They count only together with X_SERVICE_HOST.
bool IsServiceVariable(const std::string& name, const Environment& environment);

// Whether `path` is a file of a Secret volume: it resolves into the directory that `..data` links
// to, or it is a read-only mount of its own (subPath). Its mode then applies within the pod only.
bool IsMountedSecret(const std::string& path);

}  // namespace trifecta::daemon
