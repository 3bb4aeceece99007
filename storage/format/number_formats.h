// The number formats of a workbook that change what a number means (ECMA-376, part 1, 18.8.30 and
// 18.8.31): dates, times, and codes with leading zeros.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/format/xml_parser.h"

namespace trifecta {

// Parses the workbook's styles.
class NumberFormats final : public XmlParser {
 public:
  explicit NumberFormats(bool counts_from_1904) : counts_from_1904_(counts_from_1904) {}

  // Whether any style has such a format.
  bool any() const;
  // "00501", or a date or time in ISO 8601. Nothing if the style leaves the number as it is.
  std::optional<std::string> Show(size_t style, std::string_view number) const;

 private:
  struct Format {
    bool has_date = false, has_time = false, is_duration = false;
    bool may_be_time = false;  // a date in Japanese, and a time in Chinese
    std::string pattern{};     // of a code: its literal text, with a NUL for each digit
  };
  static Format ParseCode(std::string_view code);

  void Start(std::string_view element) override;
  void End(std::string_view element) override;
  std::optional<std::string> ShowDays(const Format& format, double days) const;

  const bool counts_from_1904_;
  std::string list_;                  // the element "numFmts" or "cellXfs", while it is open
  std::map<size_t, Format> formats_;  // by id
  std::vector<const Format*> styles_;
};

}  // namespace trifecta
