// Every bound of the storage side and of words, with its unit and its reason. The bounds of HTTP
// are in net/limits.h, those an operator may set are in daemon/config/config.h.
#pragma once

#include <cstddef>
#include <cstdint>

namespace trifecta {

// A word or prefix, in bytes. A percent-encoded word of this size still fits an 8 KiB request line.
inline constexpr size_t kWordBytesMax = 1024;

// A key: a word and the lead of its collection (storage/base/key.h).
inline constexpr size_t kKeyBytesMax = 1088;

// The JSON value of a word. Enough for a URL or a small object.
inline constexpr size_t kValueBytesMax = 4096;
// The JSON value of an item. Enough for the whole record of an article.
inline constexpr size_t kItemValueBytesMax = 100 << 10;

// The value of an entry: a JSON value, or the body of an item (storage/base/item.h). Fifty of
// them exceed a message between nodes, so pages are bounded by bytes as well as by entries.
inline constexpr size_t kEntryValueBytesMax = 192 << 10;
// The same for the entries of the catalog. Hundreds of them fit a message.
inline constexpr size_t kSmallValueBytesMax = 25'600;

// Words of one Store::Write call: one log frame. Keeps a frame below kLogFrameBytesMax and the time
// that other writers wait for it below some 20 ms.
inline constexpr size_t kWriteEntriesMax = 65'536;

// One frame of the log, in bytes: the entries of all writers that share a sync. The store keeps its
// groups below a quarter of it; a longer length field is damage.
inline constexpr size_t kLogFrameBytesMax = 256u << 20;

// A file that is read whole, in bytes. The largest are base files, whose entries take less than
// 1 GiB and everything else a fraction of that.
inline constexpr uint64_t kFileBytesMax = uint64_t{2} << 30;

// Entries of one page of a search or scan: what a reader may hold at once.
inline constexpr size_t kPageEntriesMax = 10'000;
// The same for a ranked search. Each page repeats work of the earlier ones, so they must be few.
inline constexpr size_t kRankedEntriesMax = size_t{1} << 17;
// The keys and values after which a page ends, unless a client has chosen its size. It is half
// of a message between nodes, so a coordinator that merges pages holds a few MB for each replica.
inline constexpr size_t kPageBytesMax = size_t{4} << 20;

}  // namespace trifecta
