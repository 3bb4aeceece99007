// Every bound of HTTP, of bulk requests and of messages between nodes, with its unit and its
// reason. What an operator may set is in HttpServerOptions (net/http/http_server.h).
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace trifecta::net {

// Request line and headers together. A percent-encoded word of 1,024 bytes takes 3,072.
inline constexpr size_t kHeadBytesMax = size_t{16} * 1024;
// Headers of one request: more is an attack, not a client.
inline constexpr size_t kHeadersMax = 100;
// The request target: room for two encoded words and the rest of a query.
inline constexpr size_t kTargetBytesMax = size_t{8} * 1024;
// Parameters of one query: no route knows more than a dozen; comparing each with each stays cheap.
inline constexpr size_t kQueryParametersMax = 256;
// The tags, ids and comparisons in the filters of one search, besides those of its key.
inline constexpr size_t kFilterValuesMax = 1'000;
// The body of a search or of a deletion by filter: room for so many tags, percent-encoded.
inline constexpr size_t kSearchBodyBytesMax = size_t{1} << 20;
// A body of an ordinary request, buffered by the event loop before a worker is taken.
inline constexpr size_t kBufferedBodyBytes = size_t{64} * 1024;

// The line before a chunk, extensions included; nobody sends any.
inline constexpr size_t kChunkLineBytesMax = 256;
// The lines after the last chunk together; they are read and dropped.
inline constexpr size_t kTrailerBytesMax = size_t{4} * 1024;
// A streamed answer is sent in pieces of this size: one system call each, and two of them fit the
// socket's buffer.
inline constexpr size_t kStreamPieceBytes = size_t{64} * 1024;

// Whoever takes nothing of an answer for so long does not read, or so slowly that others go first
// where there is no room for them. The same of a streamed body of which nothing comes.
inline constexpr std::chrono::seconds kReaderPatience{2};

// Connections that the kernel has completed and we have not accepted yet; Linux caps it at
// net.core.somaxconn, 4,096 by default.
inline constexpr int kListenBacklog = 4096;
// Connections accepted before the loop looks at those it has: a flood of new ones must not delay
// requests by more than a millisecond.
inline constexpr int kAcceptsPerTurn = 64;
// Events taken from the kernel at a time.
inline constexpr int kEventsPerTurn = 256;
// Bytes read from a connection at a time, so that none holds the loop.
inline constexpr size_t kReadBytes = size_t{64} * 1024;
// Input and output that the event loop holds for all connections together: 4,096 bodies of full
// size. Above it slow readers are cut, and requests that need more are refused with 503 where no
// connection can be closed for them.
inline constexpr int64_t kLoopBytesMax = int64_t{256} * 1024 * 1024;
// One part in so many is kept free, by closing connections whose clients keep the server waiting:
// by default two messages between nodes, or 256 bodies of full size.
inline constexpr int64_t kLoopSpareShare = 16;

// Connections that are not through their TLS handshake yet. Each takes some 50 KB, and 200 KB where
// a client sends the longest messages that OpenSSL takes.
inline constexpr size_t kHandshakesMax = 1'000;
// A tenth more is reserved for addresses with few handshakes, so a flood cannot exclude others.
inline constexpr size_t kHandshakesSpareShare = 10;

// After an answer to a request whose body was not read, input is read and dropped for this long and
// this much before the connection is closed: closing at once would reset it, and the client might
// never see the answer.
inline constexpr std::chrono::milliseconds kLingerTime{5'000};
inline constexpr size_t kLingerBytesMax = size_t{64} * 1024 * 1024;

// Bulk requests (POST /api/v1/bulk): the daemon and `trifecta load` go by the same numbers.

// The longest line, its end not counted. It has room for the largest item as JSON, with escapes
// and blanks. The body of a single item or record has the same limit.
inline constexpr size_t kBulkLineBytesMax = size_t{1} << 20;
// Rejected lines that an answer lists; beyond them it only counts. `trifecta load --rejects` finds
// the others by sending parts of this many lines.
inline constexpr size_t kBulkErrorsMax = 100;
// The daemon stores a body in batches of this many words or bytes, and the tool sends requests of
// that size, so that each is one write. Large enough that a sync is shared by thousands of words,
// small enough that other writers do not wait for it. The body of a request of the tool is smaller
// than kBulkBatchBytes: nginx refuses more than 1 MiB unless it is told otherwise.
inline constexpr size_t kBulkBatchWords = 10'000;
inline constexpr size_t kBulkBatchBytes = 1'000'000;

// Messages between nodes (net/peer/peer_envelope.h).

// The largest body of a request: a bulk batch of 1 MB or a ring document of 6 MiB, with room.
inline constexpr size_t kPeerBytesMax = size_t{8} * 1024 * 1024;
// The largest item: one alone fits a body with its framing.
inline constexpr size_t kPeerItemBytesMax = kPeerBytesMax - 1024;
// Items of one request; what one worker of the receiver works off in one go.
inline constexpr size_t kPeerItemsMax = 1024;
// The largest body of an answer: all answers of a request together.
inline constexpr size_t kPeerAnswerBytesMax = 4 * kPeerBytesMax;
// The largest answer to one item.
inline constexpr size_t kPeerAnswerItemBytesMax = kPeerItemBytesMax;
// The most time that an item may ask for: longer than any operation, short enough to calculate
// with.
inline constexpr std::chrono::milliseconds kPeerPatienceMax{std::chrono::hours(24)};

inline constexpr size_t kSuggestionsMax = 100;  // in one response

}  // namespace trifecta::net
