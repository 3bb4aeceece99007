#include "cmd/load/workbook.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "cmd/load/sheet_xml.h"
#include "cmd/load/xml_parser.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

constexpr std::string_view kWorkbookPart = "xl/workbook.xml";
constexpr std::string_view kRelationshipsPart = "xl/_rels/workbook.xml.rels";

class SheetList final : public XmlParser {
 public:
  std::string name, relationship;  // of the first visible sheet
  size_t count = 0;

 private:
  void Start(std::string_view element) override {
    if (element != "sheet") return;
    ++count;
    const std::string_view state = Attribute("state");
    if (!relationship.empty() || (!state.empty() && state != "visible")) return;
    name = Attribute("name");
    relationship = Attribute("id");
  }
};

class Relationships final : public XmlParser {
 public:
  explicit Relationships(std::string sheet_id) : sheet_id_(std::move(sheet_id)) {}

  std::string sheet, strings;  // paths in the archive

 private:
  void Start(std::string_view element) override {
    if (element != "Relationship") return;
    const std::string_view target = Attribute("Target");
    const std::string path =
        target.starts_with('/') ? std::string(target.substr(1)) : StrCat("xl/", target);
    if (Attribute("Id") == sheet_id_) sheet = path;
    if (Attribute("Type").ends_with("/sharedStrings")) strings = path;
  }

  const std::string sheet_id_;
};

class SheetInput final : public Input {
 public:
  SheetInput(std::unique_ptr<ZipFile> zip, const std::string& name)
      : Input(name, -1, 0),
        zip_(std::move(zip)),
        bytes_max_(std::max(kUnpackedBytesMin, kUnpackedRatioMax * zip_->size())) {}

  Status Open(OpenedSheet* opened) {
    SheetList sheets;
    TRIFECTA_RETURN_IF_ERROR(ParsePart(kWorkbookPart, &sheets));
    Relationships parts(sheets.relationship);
    TRIFECTA_RETURN_IF_ERROR(ParsePart(kRelationshipsPart, &parts));
    if (sheets.relationship.empty() || parts.sheet.empty()) {
      return {StatusCode::kDataDamaged, "the workbook has no visible sheet"};
    }
    opened->name = sheets.name;
    opened->other_sheets = sheets.count - 1;
    if (zip_->members().contains(parts.strings)) {
      TRIFECTA_RETURN_IF_ERROR(ParsePart(parts.strings, &strings_));
    }
    return BeginPart(parts.sheet);
  }

  Result<std::string_view> Read() override {
    csv_.clear();
    while (failure_.ok() && !ended_ && csv_.size() < kSliceBytes) failure_ = ParseSlice(&sheet_);
    if (!csv_.empty()) {
      // Short references to long strings also multiply the size.
      csv_bytes_ += csv_.size();
      if (failure_.ok()) failure_ = CheckSize(csv_bytes_);
    } else if (!failure_.ok()) {
      return failure_.WithContext(name_);
    }
    return std::string_view(csv_);
  }

 private:
  static constexpr uint64_t kUnpackedBytesMin = uint64_t{64} << 20, kUnpackedRatioMax = 100;
  // Bounds the rows that one call of the parser can produce.
  static constexpr size_t kSliceBytes = 8192;

  Status CheckSize(uint64_t bytes) const {
    if (bytes <= bytes_max_) return Status::Ok();
    return {StatusCode::kDataDamaged,
            "the workbook unpacks to more than 100 times its size; save the sheet as CSV"};
  }

  Status BeginPart(std::string_view path) {
    TRIFECTA_RETURN_IF_ERROR(zip_->Seek(path));
    part_bytes_ = 0;
    ended_ = false;
    return CheckSize(zip_->members().find(path)->second);
  }

  Status ParseSlice(XmlParser* parser) {
    if (piece_.empty()) {
      const Result<std::string_view> piece = zip_->Read();
      if (!piece.ok()) return piece.status();
      piece_ = *piece;
      ended_ = piece_.empty();
      part_bytes_ += piece_.size();
      TRIFECTA_RETURN_IF_ERROR(CheckSize(part_bytes_));  // the directory may understate it
    }
    const std::string_view slice = piece_.substr(0, kSliceBytes);
    piece_.remove_prefix(slice.size());
    return parser->Parse(slice);
  }

  Status ParsePart(std::string_view path, XmlParser* parser) {
    Status status = BeginPart(path);
    while (status.ok() && !ended_) status = ParseSlice(parser);
    return status;
  }

  const std::unique_ptr<ZipFile> zip_;
  const uint64_t bytes_max_;
  std::string_view piece_;
  uint64_t part_bytes_ = 0, csv_bytes_ = 0;
  bool ended_ = false;  // the current part has
  SharedStrings strings_;
  std::string csv_;
  SheetParser sheet_{&strings_, &csv_};
  Status failure_;
};

}  // namespace

bool IsWorkbook(const ZipFile& zip) { return zip.members().contains(kWorkbookPart); }

Result<OpenedSheet> OpenFirstSheet(std::unique_ptr<ZipFile> zip, const std::string& name) {
  auto input = std::make_unique<SheetInput>(std::move(zip), name);
  OpenedSheet opened;
  TRIFECTA_RETURN_IF_ERROR(input->Open(&opened));
  opened.csv = std::move(input);
  return opened;
}

}  // namespace trifecta::cmd
