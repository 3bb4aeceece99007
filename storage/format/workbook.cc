#include "storage/format/workbook.h"

#include <algorithm>
#include <climits>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

#include "storage/base/letter_case.h"
#include "storage/base/text.h"
#include "storage/format/sheet_xml.h"
#include "storage/format/xml_parser.h"

namespace trifecta {
namespace {

// Bounds the search for cells, which scans the archive's directory for each sheet.
constexpr size_t kTriedSheetsMax = 32;

// The archive's name for a part, whose letter case does not matter; empty if it has none.
std::string_view FindPart(const ZipFile& zip, std::string_view path) {
  if (const auto exact = zip.members().find(path); exact != zip.members().end())
    return exact->first;
  for (const auto& [member, size] : zip.members()) {
    if (IsSameName(member, path)) return member;
  }
  return {};
}

struct ListedSheet {
  std::string name, relationship;
  std::string path{};  // in the archive
};

class SheetList final : public XmlParser {
 public:
  explicit SheetList(std::string wanted) : wanted_(std::move(wanted)) {}

  std::vector<ListedSheet> tried;    // the wanted sheet, or else the first visible ones
  std::string choices;               // see OpenedSheet
  std::vector<std::string> names;    // likewise
  std::vector<std::string> untried;  // the quoted names of the first others
  size_t count = 0;
  bool is_stale = false;  // see SheetOptions
  bool counts_from_1904 = false;

 private:
  void Start(std::string_view element) override {
    const auto is_set = [this](std::string_view name) {
      return Attribute(name) == "1" || Attribute(name) == "true";
    };
    if (element == "calcPr") is_stale = is_set("fullCalcOnLoad");
    if (element == "workbookPr") counts_from_1904 |= is_set("date1904");
    if (element != "sheet") return;
    ++count;
    const std::string_view state = Attribute("state");
    const bool is_visible = state.empty() || state == "visible";
    const ListedSheet sheet{std::string(Attribute("name")), std::string(Attribute("id"))};
    if (count <= kTriedSheetsMax)
      StrAppend(&choices, count > 1 ? ", " : "", count, " '", names.emplace_back(sheet.name), "'");
    if (!wanted_.empty()) {
      // A name takes precedence over a number.
      if (IsSameName(sheet.name, wanted_) ||
          (tried.empty() && ParseDecimal<size_t>(wanted_) == count)) {
        tried = {sheet};
      }
    } else if (is_visible && !sheet.relationship.empty() && tried.size() < kTriedSheetsMax) {
      tried.push_back(sheet);
    } else if (untried.size() < kTriedSheetsMax) {
      untried.push_back(StrCat("'", Attribute("name"), is_visible ? "'" : "' (hidden)"));
    }
  }

  const std::string wanted_;
};

class Relationships final : public XmlParser {
 public:
  // Those of the part `source`, or of the package if that is empty. Sets the paths of `sheets`,
  // which outlives this.
  Relationships(const std::filesystem::path& source, std::vector<ListedSheet>* sheets)
      : part(source.parent_path() / "_rels" / source.filename() += ".rels"),
        directory_("/" / source.parent_path()),
        sheets_(*sheets) {}

  const std::string part;                 // which has them
  std::string strings, styles, document;  // paths in the archive

 private:
  void Start(std::string_view element) override {
    if (element != "Relationship") return;
    const std::filesystem::path target = Attribute("Target").substr(0, PATH_MAX);
    const std::string path = (directory_ / target).lexically_normal().relative_path();
    for (ListedSheet& sheet : sheets_) {
      if (Attribute("Id") == sheet.relationship) sheet.path = path;
    }
    if (Attribute("Type").ends_with("/sharedStrings")) strings = path;
    if (Attribute("Type").ends_with("/styles")) styles = path;
    if (Attribute("Type").ends_with("/officeDocument")) document = path;
  }

  const std::filesystem::path directory_;
  std::vector<ListedSheet>& sheets_;
};

// The part that lists the sheets; empty if the archive is no workbook.
std::string FindWorkbookPart(ZipFile* zip) {
  constexpr size_t kListBytesMax = size_t{1} << 20;
  std::vector<ListedSheet> none;
  Relationships package("", &none);
  const std::string_view list = FindPart(*zip, package.part);
  for (size_t bytes = !list.empty() && zip->Seek(list).ok() ? 0 : kListBytesMax;
       bytes < kListBytesMax;) {
    const Result<std::string_view> piece = zip->Read();
    if (!piece.ok() || !package.Parse(*piece).ok() || piece->empty()) break;
    bytes += piece->size();
  }
  const std::string& named = package.document;
  const bool may_be_workbook = named.ends_with(".xml") && !named.starts_with("word/") &&
                               !named.starts_with("ppt/") && !named.starts_with("visio/");
  const std::string_view part = may_be_workbook ? FindPart(*zip, named) : "";
  return std::string(part.empty() ? FindPart(*zip, "xl/workbook.xml") : part);
}

class SheetReader {
 public:
  using Reserve = std::function<Status(size_t bytes)>;

  SheetReader(std::unique_ptr<ZipFile> zip, std::string name)
      : name_(std::move(name)),
        zip_(std::move(zip)),
        bytes_max_(std::max(kUnpackedBytesMin, kUnpackedRatioMax * zip_->size())) {}

  Status Open(const std::string& wanted, bool as_shown, const Reserve& reserve,
              OpenedSheet* opened) {
    SheetList sheets(wanted);
    const std::string main_part = FindWorkbookPart(zip_.get());
    TRIFECTA_RETURN_IF_ERROR(ParsePart(main_part, &sheets));
    if (!wanted.empty() && sheets.tried.empty()) {
      return InvalidArgument(
          StrCat("the workbook has no sheet '", wanted, "'; it has: ", sheets.choices));
    }
    opened->choices = sheets.choices;
    opened->names = sheets.names;
    options_.is_stale = sheets.is_stale;
    Relationships parts(main_part, &sheets.tried);
    TRIFECTA_RETURN_IF_ERROR(ParsePart(parts.part, &parts));
    if (sheets.tried.empty() || sheets.tried[0].path.empty()) {
      return {StatusCode::kDataDamaged, "the workbook has no visible sheet"};
    }
    opened->other_sheets = sheets.count - 1;
    if (!FindPart(*zip_, parts.strings).empty()) {
      TRIFECTA_RETURN_IF_ERROR(ParsePart(parts.strings, &strings_, reserve));
    }
    const Result<size_t> chosen = ChooseSheet(sheets);
    if (!chosen.ok()) return chosen.status();
    opened->name = sheets.tried[*chosen].name;
    opened->skipped_sheets = *chosen;
    opened->hidden_columns = sheet_->HiddenColumns();
    NumberFormats& formats = formats_.emplace(sheets.counts_from_1904);
    Status formatting = ReadMergedCells(sheets.tried[*chosen].path);
    if (formatting.ok() && !FindPart(*zip_, parts.styles).empty())
      formatting = ParsePart(parts.styles, &formats);
    opened->has_formatting = formats.any() || merged_.any();
    if (as_shown) {
      TRIFECTA_RETURN_IF_ERROR(formatting);
      options_.formats = &formats;
      options_.merged = &merged_;
    }
    return BeginSheet(sheets, *chosen);
  }

  Result<std::string_view> Read() {
    csv_.clear();
    while (failure_.ok() && !ended_ && csv_.size() < kSliceBytes)
      failure_ = ParseSlice(sheet_.get());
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

  // The first sheet with cells, or the very first if all are empty.
  Result<size_t> ChooseSheet(const SheetList& sheets) {
    for (size_t i = 0; i < sheets.tried.size(); ++i) {
      TRIFECTA_RETURN_IF_ERROR(BeginSheet(sheets, i));
      while (Read().ok() && !csv_.empty()) {
        if (csv_.find_first_not_of(", \t\n") != std::string::npos) return i;
      }
      TRIFECTA_RETURN_IF_ERROR(failure_);
    }
    if (sheets.untried.empty()) return size_t{0};
    return InvalidArgument(
        StrCat("sheet '", sheets.tried[0].name,
               "' has no cells; choose another sheet; not read: ", StrJoin(sheets.untried, ", ")));
  }

  // Few sheets have any, and a search of the bytes is much faster than parsing them.
  Status ReadMergedCells(std::string_view path) {
    constexpr std::string_view kElement = "mergeCell";
    TRIFECTA_RETURN_IF_ERROR(BeginPart(path));
    for (std::string window; !ended_;) {
      TRIFECTA_RETURN_IF_ERROR(ReadPiece());
      window.erase(0, window.size() - std::min(window.size(), kElement.size())).append(piece_);
      if (window.find(kElement) != std::string::npos) return ParsePart(path, &merged_);
    }
    return Status::Ok();
  }

  Status BeginSheet(const SheetList& sheets, size_t index) {
    sheet_ = std::make_unique<SheetParser>(&strings_, &csv_, options_);
    csv_bytes_ = 0;
    failure_ = Status::Ok();
    return BeginPart(sheets.tried[index].path);
  }

  Status BeginPart(std::string_view path) {
    if (const std::string_view member = FindPart(*zip_, path); !member.empty()) path = member;
    TRIFECTA_RETURN_IF_ERROR(zip_->Seek(path));
    piece_ = {};
    part_bytes_ = 0;
    ended_ = false;
    return CheckSize(zip_->members().find(path)->second);
  }

  Status ReadPiece() {
    const Result<std::string_view> piece = zip_->Read();
    if (!piece.ok()) return piece.status();
    piece_ = *piece;
    ended_ = piece_.empty();
    part_bytes_ += piece_.size();
    return CheckSize(part_bytes_);  // the directory may understate it
  }

  Status ParseSlice(XmlParser* parser) {
    if (piece_.empty()) TRIFECTA_RETURN_IF_ERROR(ReadPiece());
    const std::string_view slice = piece_.substr(0, kSliceBytes);
    piece_.remove_prefix(slice.size());
    return parser->Parse(slice);
  }

  Status ParsePart(std::string_view path, XmlParser* parser, const Reserve& reserve = nullptr) {
    Status status = BeginPart(path);
    for (uint64_t reserved = 0; status.ok() && !ended_;) {
      status = ParseSlice(parser);
      // An empty string takes more memory than XML.
      const uint64_t needed = std::max<uint64_t>(part_bytes_, strings_.memory_bytes());
      if (status.ok() && reserve && reserved < needed)
        status = reserve(needed - std::exchange(reserved, needed));
    }
    return status;
  }

  const std::string name_;
  const std::unique_ptr<ZipFile> zip_;
  const uint64_t bytes_max_;
  std::string_view piece_;
  uint64_t part_bytes_ = 0, csv_bytes_ = 0;
  bool ended_ = false;  // the current part has
  SharedStrings strings_;
  std::optional<NumberFormats> formats_;
  MergedCells merged_;
  SheetOptions options_;
  std::string csv_;
  std::unique_ptr<SheetParser> sheet_;
  Status failure_;
};

}  // namespace

bool IsWorkbook(ZipFile* zip) { return !FindWorkbookPart(zip).empty(); }

bool IsOfficeDocument(const ZipFile& zip) {
  return zip.members().contains("mimetype") || zip.members().contains("[Content_Types].xml");
}

Result<OpenedSheet> OpenSheet(std::unique_ptr<ZipFile> zip, const std::string& name,
                              const std::string& sheet, bool as_shown,
                              const std::function<Status(size_t bytes)>& reserve) {
  const auto reader = std::make_shared<SheetReader>(std::move(zip), name);
  OpenedSheet opened;
  TRIFECTA_RETURN_IF_ERROR(reader->Open(sheet, as_shown, reserve, &opened));
  opened.csv = [reader] { return reader->Read(); };
  return opened;
}

}  // namespace trifecta
