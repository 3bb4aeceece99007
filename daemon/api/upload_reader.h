// The body of a request as net::Upload converts it, within the node's memory.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/api.h"
#include "daemon/api/bulk_body.h"
#include "net/file/upload.h"

namespace trifecta::daemon {

class UploadReader : public net::BodyReader {
 public:
  // All outlive this. `body` is the request's, decompressed.
  UploadReader(const ApiContext& context, const net::Request& request, net::BodyReader* body)
      : context_(context), request_(request), body_(*body) {}

  // Reads the parameters `sheet` and `encoding`. `key` is net::Upload::Options::key. A failure is
  // one for BodyProblem.
  Status Open(BodyType declared, std::string key);
  // The same for a preview, whose whole body is read before it waits for its turn.
  Status OpenWhole(std::string key);

  // After Open.
  BodyType type() const;
  bool is_workbook() const { return upload_->is_workbook(); }
  const std::string& note() const { return upload_->note(); }
  Result<size_t> Read(std::span<char> buffer) override;
  const net::ByteSource& text() const { return upload_->text(); }

 private:
  net::ByteSource SourceOfBody();
  Status Begin(net::ByteSource source, net::Upload::Form form, std::string key);
  Status AwaitTurn();

  const ApiContext& context_;
  const net::Request& request_;
  net::BodyReader& body_;
  std::vector<char> buffer_;
  std::string whole_;
  BulkWindow::Slot turn_;
  std::optional<net::Upload> upload_;
  std::string_view unread_;
};

}  // namespace trifecta::daemon
