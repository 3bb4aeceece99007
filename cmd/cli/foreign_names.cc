#include "cmd/cli/foreign_names.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/base/ascii.h"

namespace trifecta::cmd {
namespace {

// What etcdctl, redis-cli, SQL, shells and search engines call the commands.
constexpr std::pair<std::string_view, std::string_view> kForeignNames[] = {
    {"set", "'add'"},
    {"put", "'add'"},
    {"insert", "'add'"},
    {"sadd", "'add'"},
    {"zadd", "'add'"},
    {"create", "'add'"},
    {"upsert", "'add'"},
    {"index", "'add'"},
    {"rm", "'del'"},
    {"remove", "'del'"},
    {"delete", "'del'"},
    {"unlink", "'del'"},
    {"srem", "'del'"},
    {"zrem", "'del'"},
    {"incr", "'increment'"},
    {"incrby", "'increment'"},
    {"zincrby", "'increment'"},
    {"exists", "'get'"},
    {"has", "'get'"},
    {"lookup", "'get'"},
    {"sismember", "'get'"},
    {"zscore", "'get --weights'"},
    {"contains", "'get'"},
    {"keys", "'search' or 'dump'"},
    {"scan", "'search' or 'dump'"},
    {"ls", "'search' or 'dump'"},
    {"list", "'search' or 'dump'"},
    {"smembers", "'dump'"},
    {"zrange", "'search' or 'dump'"},
    {"prefix", "'search'"},
    {"select", "'search'"},
    {"find", "'search'"},
    {"query", "'search'"},
    {"complete", "'search'"},
    {"autocomplete", "'search'"},
    {"import", "'load'"},
    {"bulk", "'load'"},
    {"export", "'dump'"},
    {"save", "'backup'"},
    {"bgsave", "'backup'"},
    {"snapshot", "'backup'"},
    {"size", "'count'"},
    {"dbsize", "'count'"},
    {"scard", "'count'"},
    {"zcard", "'count'"},
    {"zlexcount", "'count'"},
    {"flushall", "'load --replace --yes /dev/null'"},
    {"flushdb", "'load --replace --yes /dev/null'"},
    {"collections", "'collection list'"},
    {"drop", "'collection drop'"},
    {"start", "'trifectad'"},
    {"serve", "'trifectad'"},
    {"server", "'trifectad'"},
    {"stop", "'cluster drain'"},
    {"shutdown", "'cluster drain'"},
    {"info", "'status'"},
    {"members", "'cluster nodes'"},
    {"member", "'cluster nodes'"},
    {"nodes", "'cluster nodes'"},
    {"ring", "'cluster ring'"},
    {"repair", "'cluster repair'"},
    {"decommission", "'cluster decommission'"},
};

}  // namespace

std::string_view CommandLike(std::string_view foreign) {
  // The manual of Redis has its commands in capitals.
  const auto found =
      std::find_if(std::begin(kForeignNames), std::end(kForeignNames),
                   [&](const auto& names) { return EqualsIgnoringCase(names.first, foreign); });
  return found == std::end(kForeignNames) ? "" : found->second;
}

}  // namespace trifecta::cmd
