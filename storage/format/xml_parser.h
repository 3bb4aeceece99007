// Parses XML as it arrives, with Expat, in bounded memory.
#pragma once

#include <cstddef>
#include <string_view>

#include "storage/base/status.h"

struct XML_ParserStruct;

namespace trifecta {

// A subclass receives the events. Names come without their namespace prefixes. A document type
// declaration is refused, so there are no entities to expand.
class XmlParser {
 public:
  XmlParser();
  virtual ~XmlParser();
  XmlParser(const XmlParser&) = delete;
  XmlParser& operator=(const XmlParser&) = delete;

  // An empty piece ends the document. Fails with kDataDamaged, or as the subclass did.
  Status Parse(std::string_view piece);

 protected:
  // During Start, the value of the element's attribute; empty if it has none.
  std::string_view Attribute(std::string_view name) const;
  // Ends the parsing.
  void Fail(Status status);

 private:
  virtual void Start(std::string_view element) = 0;
  virtual void End(std::string_view /*element*/) {}
  virtual void Text(std::string_view /*text*/) {}

  XML_ParserStruct* const parser_;
  const char** attributes_ = nullptr;
  size_t depth_ = 0;
  size_t bytes_since_event_ = 0;
  Status failure_;
};

}  // namespace trifecta
