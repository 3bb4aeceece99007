#include "storage/format/xml_parser.h"

#include <expat.h>
#include <malloc.h>

#include <atomic>
#include <cstdlib>
#include <utility>

#include "storage/base/text.h"

namespace trifecta {
namespace {

// Expat keeps an unfinished tag, and the names of the open elements, in memory.
constexpr size_t kXmlTagBytesMax = size_t{1} << 20;
constexpr size_t kXmlDepthMax = 64;

// Expat also keeps every distinct name. Its allocator takes no context, so parsers share a budget.
constexpr size_t kXmlMemoryBytesMax = size_t{32} << 20;

std::atomic<size_t>& XmlMemoryBytes() {
  static std::atomic<size_t> bytes = 0;
  return bytes;
}

void* XmlReallocate(void* block, size_t size) {
  const size_t before = malloc_usable_size(block);
  if (size > kXmlMemoryBytesMax || XmlMemoryBytes() - before + size > kXmlMemoryBytesMax)
    return nullptr;
  void* const moved = std::realloc(block, size);
  if (moved != nullptr) XmlMemoryBytes() += malloc_usable_size(moved) - before;
  return moved;
}

void XmlFree(void* block) {
  XmlMemoryBytes() -= malloc_usable_size(block);
  std::free(block);
}

constexpr XML_Memory_Handling_Suite kXmlAllocator = {
    [](size_t size) { return XmlReallocate(nullptr, size); }, XmlReallocate, XmlFree};

Status XmlTooLarge() {
  return {StatusCode::kDataDamaged,
          "the XML needs more than 32 MiB of memory; save the sheet as CSV"};
}

std::string_view LocalName(std::string_view name) { return name.substr(name.find(':') + 1); }

Status InvalidXml(std::string_view cause) {
  return {StatusCode::kDataDamaged, StrCat("invalid XML: ", cause)};
}

}  // namespace

XmlParser::XmlParser() : parser_(XML_ParserCreate_MM(nullptr, &kXmlAllocator, nullptr)) {
  if (parser_ == nullptr) {
    failure_ = XmlTooLarge();
    return;
  }
  // Events may still come after a failure.
  static constexpr auto kActive = [](void* data) {
    auto* const self = static_cast<XmlParser*>(data);
    self->bytes_since_event_ = 0;
    return self->failure_.ok() ? self : nullptr;
  };
  XML_SetUserData(parser_, this);
  XML_SetStartElementHandler(parser_, [](void* data, const char* name, const char** attributes) {
    XmlParser* const self = kActive(data);
    if (self == nullptr) return;
    if (++self->depth_ > kXmlDepthMax) return self->Fail(InvalidXml("nested too deeply"));
    self->attributes_ = attributes;
    self->Start(LocalName(name));
  });
  XML_SetEndElementHandler(parser_, [](void* data, const char* name) {
    XmlParser* const self = kActive(data);
    if (self == nullptr) return;
    --self->depth_;
    self->End(LocalName(name));
  });
  XML_SetCharacterDataHandler(parser_, [](void* data, const char* text, int size) {
    if (XmlParser* const self = kActive(data)) self->Text({text, static_cast<size_t>(size)});
  });
  XML_SetStartDoctypeDeclHandler(
      parser_, [](void* data, const char*, const char*, const char*, int) {
        static_cast<XmlParser*>(data)->Fail(InvalidXml("a DOCTYPE is not allowed"));
      });
}

XmlParser::~XmlParser() { XML_ParserFree(parser_); }

Status XmlParser::Parse(std::string_view piece) {
  TRIFECTA_RETURN_IF_ERROR(failure_);
  bytes_since_event_ += piece.size();
  const XML_Status parsed =
      XML_Parse(parser_, piece.data(), static_cast<int>(piece.size()), piece.empty() ? 1 : 0);
  TRIFECTA_RETURN_IF_ERROR(failure_);
  if (XML_GetErrorCode(parser_) == XML_ERROR_NO_MEMORY) return XmlTooLarge();
  if (parsed != XML_STATUS_OK) return InvalidXml(XML_ErrorString(XML_GetErrorCode(parser_)));
  return bytes_since_event_ > kXmlTagBytesMax ? InvalidXml("a tag is too long") : Status::Ok();
}

std::string_view XmlParser::Attribute(std::string_view name) const {
  for (const char** pair = attributes_; *pair != nullptr; pair += 2) {
    if (LocalName(pair[0]) == name) return pair[1];
  }
  return {};
}

void XmlParser::Fail(Status status) {
  if (failure_.ok()) failure_ = std::move(status);
  XML_StopParser(parser_, XML_FALSE);
}

}  // namespace trifecta
