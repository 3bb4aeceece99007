#include "cmd/load/input.h"

#include <unistd.h>

#include <fstream>

#include "tests/cmd/load/compressed.h"
#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {
namespace {

constexpr Compression kPackings[] = {Compression::kGzip,  Compression::kZstd, Compression::kXz,
                                     Compression::kBzip2, Compression::kLz4,  Compression::kLzip};
constexpr auto kPackingsButLzip = std::span(kPackings).first<5>();

// A file of those bytes, read to its end.
struct Source {
  explicit Source(const std::string& bytes) {
    std::ofstream(dir.File("words"), std::ios::binary) << bytes;
    auto opened = Input::Open(dir.File("words"), -1, -1);
    REQUIRE(opened.ok());
    input = std::move(*opened);
  }

  // The text; "" with `status` set when it cannot be read whole.
  std::string ReadAll() {
    std::string text;
    for (;;) {
      auto piece = input->Read();
      status = piece.status();
      if (!status.ok() || piece->empty()) return text;
      text += *piece;
    }
  }

  test::TempDir dir;
  std::unique_ptr<Input> input;
  Status status;
};

// Words that do not compress well, so that the middle of a file is in the middle of its words.
std::string ManyWords() {
  std::string words;
  uint64_t state = 88172645463325252u;
  for (int i = 0; i < 50'000; ++i) {
    state ^= state << 13;
    state ^= state >> 7;
    state ^= state << 17;
    words += std::to_string(state) + "\n";
  }
  return words;
}

TEST_CASE("files of any packing are read by their first bytes, whatever their name") {
  const std::string words = ManyWords();
  std::vector<Compression> all(std::begin(kPackings), std::end(kPackings));
  all.push_back(Compression::kNone);
  for (const auto compression : all) {
    const std::string bytes = Compressed(words, compression);
    Source source(bytes);
    CHECK(source.ReadAll() == words);
    CHECK(source.status.ok());
    CHECK(source.input->consumed() == bytes.size());
    CHECK(source.input->size() == bytes.size());
  }
}

// libarchive leaves the end of an empty lzip member unread, so what follows cannot be trusted.
TEST_CASE("an empty part of an lzip file is an error") {
  Source source(Compressed("", Compression::kLzip) + Compressed("a\n", Compression::kLzip));
  source.ReadAll();
  CHECK(source.status.code() == StatusCode::kDataDamaged);
}

TEST_CASE("compressed nothing is an empty text") {
  for (const auto compression : kPackingsButLzip) {
    Source source(Compressed("", compression));
    CHECK(source.ReadAll().empty());
    CHECK(source.status.message() == "");
  }
}

TEST_CASE("members that follow each other are one text") {
  for (const auto compression : kPackings) {
    Source source(Compressed("alpha\n", compression) + Compressed("beta\n", compression));
    CHECK(source.ReadAll() == "alpha\nbeta\n");
    CHECK(source.status.ok());
  }
}

TEST_CASE("compressed data that is cut off anywhere is an error that names the file") {
  for (const auto compression : kPackings) {
    const std::string whole = Compressed(ManyWords(), compression);
    for (const size_t size : {whole.size() / 3, whole.size() / 2, whole.size() - 1}) {
      INFO(size);
      Source source(whole.substr(0, size));
      source.ReadAll();
      CHECK(source.status.code() == StatusCode::kDataDamaged);
      CHECK(source.status.message().starts_with(source.dir.File("words") + ": "));
    }
  }
}

TEST_CASE("a small compressed file cut at any byte is an error, and what is read of it is right") {
  const std::string words = "alpha\nbeta\ngamma\n";
  struct {
    Compression compression;
    size_t magic_bytes;  // what is shorter is not recognized
  } const rows[] = {{Compression::kGzip, 2},   {Compression::kZstd, 5}, {Compression::kXz, 6},
                    {Compression::kBzip2, 15}, {Compression::kLz4, 11}, {Compression::kLzip, 6}};
  for (const auto& [compression, magic_bytes] : rows) {
    const std::string whole = Compressed(words, compression);
    for (size_t size = magic_bytes; size < whole.size(); ++size) {
      INFO(size << " of " << whole.size());
      Source source(whole.substr(0, size));
      CHECK(words.starts_with(source.ReadAll()));
      CHECK(source.status.code() == StatusCode::kDataDamaged);
      CHECK(source.status.message().starts_with(source.dir.File("words") + ": "));
    }
  }
}

TEST_CASE("compressed data followed by something else is an error") {
  // The programs of some pass over it. But it may be a part of the list whose begin is damaged, and
  // `load --replace` would delete the words in it.
  for (const auto compression : kPackings) {
    // libarchive passes over exactly four bytes behind lz4 data.
    for (const char* junk : {"x", "waste", "more than a header of any kind has"}) {
      Source source(Compressed("ab\n", compression) + junk);
      CHECK(std::string("ab\n").starts_with(source.ReadAll()));
      CHECK(source.status.code() == StatusCode::kDataDamaged);
    }
  }
}

TEST_CASE("zeros may follow gzip data, as tapes have them, and nothing after those") {
  const std::string packed = Compressed("ab\n", Compression::kGzip) + std::string(700, '\0');
  Source padded(packed);
  CHECK(padded.ReadAll() == "ab\n");
  CHECK(padded.status.ok());
  Source followed(packed + "x");
  CHECK(followed.ReadAll() == "ab\n");
  CHECK(followed.status.code() == StatusCode::kDataDamaged);
}

TEST_CASE("compressed data with a changed byte is an error") {
  for (const auto compression : {Compression::kGzip, Compression::kXz}) {
    std::string bytes = Compressed(ManyWords(), compression);
    bytes[bytes.size() / 2] = static_cast<char>(bytes[bytes.size() / 2] ^ 0x40);
    Source source(bytes);
    source.ReadAll();
    CHECK_FALSE(source.status.ok());
  }
}

TEST_CASE("an empty file is empty, a tiny one is whole") {
  for (const std::string& bytes : {std::string(), std::string("a"), std::string("\x1f"),
                                   std::string("a\n"), std::string("\0", 1)}) {
    Source source(bytes);
    CHECK(source.ReadAll() == bytes);
    CHECK(source.status.ok());
  }
}

TEST_CASE("text that begins like another archive is still text") {
  for (const std::string& bytes : {std::string("PK\x03\x04 words"), std::string("ustar\n"),
                                   std::string("BZh9 words"), std::string("7z\xbc\xaf\x27\x1c")}) {
    Source source(bytes);
    CHECK(source.ReadAll() == bytes);
  }
}

TEST_CASE("the files of a tar archive are read one after the other, folders passed over") {
  const bool old = GENERATE(false, true);
  const std::string tar =
      Tar({{"lists/", ""}, {"lists/a", "one\ntwo"}, {"lists/._a", "x"}, {"b", "three\n"}}, old);
  for (const auto compression : {Compression::kNone, Compression::kGzip, Compression::kZstd}) {
    Source source(Compressed(tar, compression));
    CHECK(source.ReadAll() == "one\ntwo");
    CHECK(source.input->FileName() == "lists/a");
    REQUIRE(*source.input->NextFile());
    CHECK(source.ReadAll() == "three\n");
    CHECK(source.input->FileName() == "b");
    CHECK_FALSE(*source.input->NextFile());
    CHECK(source.ReadAll().empty());
    CHECK(source.status.ok());
  }
}

TEST_CASE("a tar archive that is cut off is an error, behind its last file, too") {
  const std::string tar = Tar({{"a", ManyWords()}});
  Source cut(tar.substr(0, tar.size() / 2));
  cut.ReadAll();
  CHECK(cut.status.code() == StatusCode::kDataDamaged);
  const std::string packed = Compressed(tar, Compression::kGzip);
  Source no_checksum(packed.substr(0, packed.size() - 8));
  no_checksum.ReadAll();
  CHECK_FALSE((no_checksum.status.ok() && no_checksum.input->NextFile().ok()));
}

TEST_CASE("a tar archive that is cut exactly behind a file is an error, too") {
  // Two files with a header and a block of text each, then two blocks of zeros, and padding.
  constexpr size_t kBlock = 512;
  const std::string tar = Tar({{"a", "one\n"}, {"b", "two\n"}});
  for (const size_t blocks : {2, 4, 5, 6}) {
    INFO(blocks << " blocks");
    for (const auto compression : {Compression::kNone, Compression::kGzip, Compression::kZstd}) {
      Source source(Compressed(tar.substr(0, blocks * kBlock), compression));
      CHECK(source.ReadAll() == "one\n");
      Result<bool> next = source.input->NextFile();
      if (blocks > 2) {
        REQUIRE(next.ok());
        CHECK(source.ReadAll() == "two\n");
        next = source.input->NextFile();
      }
      CHECK(next.ok() == (blocks == 6));
      CHECK((next.ok() || next.status().code() == StatusCode::kDataDamaged));
    }
  }
}

TEST_CASE("a tar archive that is followed by another one is an error, not cut short") {
  const std::string tar = Tar({{"a", "one\n"}});
  const size_t padding = GENERATE(0, 300'000);
  Source source(tar + std::string(padding, '\0') + tar);
  CHECK(source.ReadAll() == "one\n");
  CHECK(source.input->NextFile().status().code() == StatusCode::kDataDamaged);
  Source padded(tar + std::string(padding, '\0'));
  CHECK(padded.ReadAll() == "one\n");
  CHECK_FALSE(*padded.input->NextFile());
}

TEST_CASE("zstd data is read behind a frame that is skipped, as pzstd writes it") {
  const std::string skipped("\x50\x2a\x4d\x18\x04\0\0\0\x12\0\0\0", 12);
  Source source(skipped + Compressed("a\n", Compression::kZstd) + skipped +
                Compressed("b\n", Compression::kZstd));
  CHECK(source.ReadAll() == "a\nb\n");
  CHECK(source.status.ok());
}

TEST_CASE("zstd data that needs too much memory is refused with the advice to unpack it") {
  // What `zstd --long=31` makes of text that comes through a pipe begins so.
  Source source(std::string("\x28\xb5\x2f\xfd\x04\xa8\x31\0\0", 9));
  CHECK(source.ReadAll().empty());
  CHECK(source.status.message().ends_with("unpack it first)"));
}

TEST_CASE("what cannot be opened is told by name") {
  CHECK(Input::Open("/no/such", -1, -1).status().message() ==
        "/no/such: No such file or directory");
  CHECK(Input::Open("/tmp", -1, -1).status().message() ==
        "/tmp is a directory; name the files in it: /tmp/*");
  CHECK(Input::Open("https://x.org/words", -1, -1).status().message() ==
        "https://x.org/words is a URL, not a file; download it first");
}

TEST_CASE("standard input may be compressed too, and has no size") {
  int fds[2];
  REQUIRE(pipe(fds) == 0);
  const std::string bytes = Compressed("alpha\n", Compression::kZstd);
  REQUIRE(write(fds[1], bytes.data(), bytes.size()) == static_cast<ssize_t>(bytes.size()));
  close(fds[1]);
  auto input = Input::Open("-", fds[0], -1);
  REQUIRE(input.ok());
  CHECK(*(*input)->Read() == "alpha\n");
  CHECK((*input)->Read()->empty());
  CHECK((*input)->name() == "standard input");
  CHECK((*input)->size() == 0);
  close(fds[0]);
}

TEST_CASE("waiting for standard input ends when the user interrupts") {
  int input_fds[2], cancel_fds[2];
  REQUIRE(pipe(input_fds) == 0);
  REQUIRE(pipe(cancel_fds) == 0);
  REQUIRE(write(cancel_fds[1], "x", 1) == 1);
  auto input = Input::Open("-", input_fds[0], cancel_fds[0]);
  REQUIRE(input.ok());
  CHECK((*input)->Read().status().code() == StatusCode::kCancelled);
  for (const int fd : {input_fds[0], input_fds[1], cancel_fds[0], cancel_fds[1]}) close(fd);
}

TEST_CASE("empty parts at the start, in the middle and at the end lose no line") {
  const std::string words = ManyWords();
  for (const auto compression : kPackingsButLzip) {
    const std::string none = Compressed("", compression), some = Compressed(words, compression);
    for (const std::string_view layout : {"-w", "--w", "w-w", "w--w-", "w-", "--"}) {
      INFO(static_cast<int>(compression) << " " << layout);
      std::string bytes, expected;
      for (const char part : layout) {
        bytes += part == 'w' ? some : none;
        if (part == 'w') expected += words;
      }
      Source source(bytes);
      CHECK((source.ReadAll() == expected));
      CHECK(source.status.message() == "");
    }
  }
}

TEST_CASE("garbage or a truncated part after an empty part is an error") {
  for (const auto compression : kPackings) {
    const std::string part = Compressed("alpha\nbeta\n", compression);
    std::vector<std::string> tails = {"not compressed\n"};
    for (size_t size = 1; size < part.size(); ++size) tails.push_back(part.substr(0, size));
    for (const std::string& tail : tails) {
      INFO(static_cast<int>(compression) << " " << tail.size());
      Source source(Compressed("", compression) + tail);
      source.ReadAll();
      CHECK(source.status.code() == StatusCode::kDataDamaged);
    }
  }
}

TEST_CASE("skippable frames of any size are passed over in zstd") {
  const auto compression = Compression::kZstd;
  // The second ends 8 bytes before the end of the first read; the third spans two reads.
  const uint32_t size = GENERATE(0, 256 * 1024 - 16, 300'000);
  std::string skipped = "\x5a\x2a\x4d\x18";
  for (int shift = 0; shift < 32; shift += 8) skipped += static_cast<char>(size >> shift);
  skipped.append(size, '\n');
  const std::string a = Compressed("a\n", compression), none = Compressed("", compression);
  Source source(skipped + none + skipped + a + skipped + a + skipped);
  CHECK(source.ReadAll() == "a\na\n");
  CHECK(source.status.message() == "");

  const std::string cut = skipped.substr(0, skipped.size() - 1);
  for (const std::string& bytes : {cut, a + cut, none + cut, skipped + "text\n"}) {
    Source damaged(bytes);
    damaged.ReadAll();
    CHECK(damaged.status.code() == StatusCode::kDataDamaged);
  }
}

}  // namespace
}  // namespace trifecta::cmd
