// Any symbol table and entry heads that a base file passes with: decoding stays in bounds, and what
// a merge encodes with them decodes to the same text and lengths.
#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

#include "storage/tablet/entry_heads.h"
#include "storage/tablet/symbol_encoder.h"

namespace trifecta::storage {
namespace {

void Require(bool holds) {
  if (!holds) std::abort();
}

// On the heap and with exactly the promised padding, so that the sanitizer sees any excess.
std::vector<char> WithPadding(std::string_view bytes) {
  std::vector<char> padded(bytes.size() + kSymbolBytesMax);
  std::ranges::copy(bytes, padded.begin());
  return padded;
}

void FuzzSymbols(std::string_view section, std::string_view text, Encoding encoding) {
  const std::vector<char> padded_section = WithPadding(section), padded_text = WithPadding(text);
  const auto table = SymbolTable::Parse({padded_section.data(), section.size()}, encoding);
  if (!table.ok()) return;
  std::vector<char> out = WithPadding(text);
  char* const out_end = out.data() + text.size();
  const auto* const as_codes = reinterpret_cast<const uint8_t*>(padded_text.data());
  const char* const end = table->Decode(as_codes, text.size() / 8, out.data(), out_end);
  if (end != nullptr && end != out.data()) {
    Require(table->FirstByte(as_codes) == static_cast<uint8_t>(out[0]));
  }

  const SymbolEncoder encoder(SymbolList::Of(*table));
  Require(encoding == Encoding::kCompatible || encoder.Serialize() == section);
  std::vector<uint8_t> codes(2 * text.size() + 1);
  ParsedTexts scratch;
  const uint8_t* const codes_end =
      encoder.Encode({padded_text.data(), text.size()}, &scratch, codes.data());
  Require(table->Decode(codes.data(), static_cast<size_t>(codes_end - codes.data()), out.data(),
                        out_end) == out_end);
  Require(std::string_view(out.data(), text.size()) == text);
}

void FuzzHeads(std::string_view bytes, size_t shared, std::string_view text) {
  EntryHeads heads = EntryHeadTrainer().Train();
  bytes.copy(reinterpret_cast<char*>(heads.data()), sizeof heads);
  if (!std::ranges::all_of(heads, &EntryHead::IsValid)) return;
  const EntryWriter writer(heads);
  if (!writer.IsComplete()) return;
  const std::vector<uint8_t> codes(text.begin(), text.end());
  std::array<uint8_t, 5> entry{};
  uint8_t* end = entry.data();
  const bool codes_follow = writer.Write(shared, codes, &end);
  Decoder decoder(
      {reinterpret_cast<const char*>(entry.data()), static_cast<size_t>(end - entry.data())});
  const EntryHead head = heads[decoder.Fixed<uint8_t>()];
  Require(head.shared + (head.Has(EntryHead::kSharedFollows) ? decoder.Varint() : 0) == shared);
  Require(head.count() + (head.Has(EntryHead::kCountFollows) ? decoder.Varint() : 0) ==
          codes.size());
  Require(decoder.ok() && decoder.empty() && head.Has(EntryHead::kHasCodes) != codes_follow);
  Require(codes_follow || std::equal(codes.begin(), codes.end(), head.codes.begin()));
}

}  // namespace
}  // namespace trifecta::storage

// A shared length, the length of a text, the text, and the table.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using trifecta::storage::Encoding;
  trifecta::Decoder input({reinterpret_cast<const char*>(data), size});
  const size_t shared = input.Fixed<uint16_t>() % 1'024;
  const std::string_view text = input.Bytes(input.Fixed<uint8_t>());
  if (!input.ok()) return 0;
  trifecta::storage::FuzzSymbols(input.rest(), text, Encoding::kCompatible);
  trifecta::storage::FuzzSymbols(input.rest(), text, Encoding::kCompact);
  trifecta::storage::FuzzHeads(input.rest(), shared, text);
  return 0;
}
