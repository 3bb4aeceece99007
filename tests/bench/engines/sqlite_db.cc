#include "tests/bench/engines/sqlite_db.h"

#include <sqlite3.h>

#include "tests/bench/common/die.h"
#include "tests/bench/engines/engine.h"

namespace trifecta::bench {

SqliteDb::SqliteDb(const std::string& path) {
  if (sqlite3_open(path.c_str(), &db_) != SQLITE_OK) Die("sqlite: cannot open " + path);
  Run("pragma journal_mode=wal");
  Run("pragma synchronous=full");
  Run("pragma cache_size=-" + std::to_string(kPeerCacheBytes / 1024));
}

SqliteDb::~SqliteDb() {
  if (sqlite3_close(db_) != SQLITE_OK) Die("sqlite: cannot close");
}

void SqliteDb::Run(const std::string& sql) {
  char* fault = nullptr;
  if (sqlite3_exec(db_, sql.c_str(), nullptr, nullptr, &fault) != SQLITE_OK) {
    Die("sqlite: " + std::string(fault));
  }
}

SqliteStatement::SqliteStatement(SqliteDb* db, const char* sql) : db_(db->db_) {
  Check(sqlite3_prepare_v3(db_, sql, -1, SQLITE_PREPARE_PERSISTENT, &statement_, nullptr));
}

SqliteStatement::~SqliteStatement() { sqlite3_finalize(statement_); }

void SqliteStatement::Bind(int at, std::string_view word) {
  // An empty word without an address would be bound as NULL.
  const char* bytes = word.empty() ? "" : word.data();
  Check(sqlite3_bind_blob(statement_, at, bytes, static_cast<int>(word.size()), SQLITE_STATIC));
}

void SqliteStatement::Bind(int at, int64_t number) {
  Check(sqlite3_bind_int64(statement_, at, number));
}

bool SqliteStatement::Step() {
  const int code = sqlite3_step(statement_);
  if (code != SQLITE_ROW && code != SQLITE_DONE) Check(code);
  return code == SQLITE_ROW;
}

std::string_view SqliteStatement::Word() const {
  const void* bytes = sqlite3_column_blob(statement_, 0);
  return {static_cast<const char*>(bytes),
          static_cast<size_t>(sqlite3_column_bytes(statement_, 0))};
}

void SqliteStatement::Reset() { sqlite3_reset(statement_); }

void SqliteStatement::Check(int code) const {
  if (code != SQLITE_OK) Die(std::string("sqlite: ") + sqlite3_errmsg(db_));
}

}  // namespace trifecta::bench
