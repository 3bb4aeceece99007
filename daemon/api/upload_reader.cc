#include "daemon/api/upload_reader.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::daemon {

using Form = net::Upload::Form;

net::ByteSource UploadReader::SourceOfBody() {
  constexpr size_t kPieceBytes = size_t{64} << 10;
  buffer_.resize(kPieceBytes);
  return [this]() -> Result<std::string_view> {
    const Result<size_t> read = body_.Read(buffer_);
    if (!read.ok()) return read.status();
    return std::string_view(buffer_.data(), *read);
  };
}

Status UploadReader::Open(BodyType declared, std::string key) {
  const Form form = declared == BodyType::kTable    ? Form::kTable
                    : declared == BodyType::kNdjson ? Form::kJsonLines
                    : declared == BodyType::kArray  ? Form::kJsonArray
                                                    : Form::kUnknown;
  return Begin(SourceOfBody(), form, std::move(key));
}

Status UploadReader::OpenWhole(std::string key) {
  Result<std::string> whole = net::ReadWholeUpload(
      SourceOfBody(), [this](size_t bytes) { return request_.Reserve(bytes); });
  if (!whole.ok()) return whole.status();
  whole_ = std::move(*whole);
  TRIFECTA_RETURN_IF_ERROR(AwaitTurn());
  // In pieces, so that no conversion copies all of it.
  const auto pieces = [rest = std::string_view(whole_), size = buffer_.size()]() mutable {
    const std::string_view piece = rest.substr(0, size);
    rest.remove_prefix(piece.size());
    return Result<std::string_view>(piece);
  };
  return Begin(pieces, Form::kUnknown, std::move(key));
}

Status UploadReader::Begin(net::ByteSource source, Form form, std::string key) {
  net::Upload::Options options{form,
                               std::string(request_.Query("sheet").value_or("")),
                               std::string(request_.Query("encoding").value_or("")),
                               std::move(key),
                               [this](size_t bytes) { return request_.Reserve(bytes); },
                               [this] { return AwaitTurn(); }};
  if (!IsValidUtf8(options.sheet) || !IsValidUtf8(options.encoding))
    return InvalidArgument("sheet and encoding must be valid UTF-8");
  return upload_.emplace(std::move(source), std::move(options)).Open();
}

Status UploadReader::AwaitTurn() {
  if (turn_ == nullptr) {
    turn_ = context_.upload_window->Enter(
        1,
        std::min(request_.deadline, std::chrono::steady_clock::now() + context_.request_timeout));
  }
  if (turn_ != nullptr) return Status::Ok();
  return {StatusCode::kUnavailable,
          "the node is reading another workbook or preview; retry later, or on another node"};
}

BodyType UploadReader::type() const {
  if (upload_->form() == Form::kTable) return BodyType::kTable;
  return upload_->form() == Form::kJsonArray ? BodyType::kArray : BodyType::kNdjson;
}

Result<size_t> UploadReader::Read(std::span<char> buffer) {
  if (unread_.empty()) {
    const Result<std::string_view> piece = text()();
    if (!piece.ok()) return piece.status();
    unread_ = *piece;
  }
  const size_t size = unread_.copy(buffer.data(), buffer.size());
  unread_.remove_prefix(size);
  return size;
}

}  // namespace trifecta::daemon
