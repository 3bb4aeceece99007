// SQLite as its users have it: WAL mode with synchronous=FULL, so that a commit is on the disk, and
// statements prepared once. Dies at the first error.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

struct sqlite3;
struct sqlite3_stmt;

namespace trifecta::bench {

class SqliteDb {
 public:
  explicit SqliteDb(const std::string& path);
  ~SqliteDb();
  SqliteDb(const SqliteDb&) = delete;
  SqliteDb& operator=(const SqliteDb&) = delete;

  void Run(const std::string& sql);

 private:
  friend class SqliteStatement;
  sqlite3* db_ = nullptr;
};

// Its database must outlive it.
class SqliteStatement {
 public:
  SqliteStatement(SqliteDb* db, const char* sql);
  ~SqliteStatement();
  SqliteStatement(const SqliteStatement&) = delete;
  SqliteStatement& operator=(const SqliteStatement&) = delete;

  // Parameters count from 1. The word is not copied: it must stay until Reset.
  void Bind(int at, std::string_view word);
  void Bind(int at, int64_t number);
  // False after the last row.
  bool Step();
  // The first column of the row; valid until the next step.
  std::string_view Word() const;
  void Reset();
  // For statements without rows.
  void Run() {
    Step();
    Reset();
  }

 private:
  void Check(int code) const;
  sqlite3* db_;
  sqlite3_stmt* statement_ = nullptr;
};

}  // namespace trifecta::bench
