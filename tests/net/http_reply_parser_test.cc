#include "net/http_reply_parser.h"

#include <string>

#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

using ReplyState = HttpReplyParser::State;

constexpr size_t kBodyMax = 100;

std::string Reply(std::string_view headers, std::string_view body) {
  return "HTTP/1.1 200 OK\r\n" + std::string(headers) + "\r\n" + std::string(body);
}

// What comes of the bytes when they arrive in pieces of one size.
ReplyState TakeAll(HttpReplyParser* parser, std::string_view bytes, size_t piece) {
  ReplyState state = ReplyState::kMore;
  for (; !bytes.empty() && state == ReplyState::kMore;
       bytes.remove_prefix(std::min(piece, bytes.size()))) {
    state = parser->Take(bytes.substr(0, piece));
  }
  return state;
}

TEST_CASE("an answer is taken whatever pieces it comes in") {
  const std::string bytes = Reply("Content-Type: x\r\ncontent-length:  5 \r\n", "hello");
  for (size_t piece = 1; piece <= bytes.size(); ++piece) {
    HttpReplyParser parser(kBodyMax);
    REQUIRE_FALSE(parser.began());
    REQUIRE(TakeAll(&parser, bytes, piece) == ReplyState::kDone);
    CHECK(parser.began());
    CHECK(parser.status() == 200);
    CHECK(parser.keep_alive());
    CHECK(parser.body() == "hello");
  }
}

TEST_CASE("an answer whose connection ends too early is never taken for a whole one") {
  HttpReplyParser parser(kBodyMax);
  CHECK(parser.TakeEnd() == ReplyState::kBad);
  CHECK(parser.problem().message() == "connection closed before a response arrived");
  REQUIRE(parser.Take("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhell") == ReplyState::kMore);
  CHECK(parser.TakeEnd() == ReplyState::kBad);
  CHECK(parser.problem().message() == "connection closed in the middle of the response");
}

TEST_CASE("one answer follows the other on a connection") {
  HttpReplyParser parser(kBodyMax);
  REQUIRE(parser.Take(Reply("Content-Length: 0\r\nConnection: close\r\n", "")) ==
          ReplyState::kDone);
  CHECK_FALSE(parser.keep_alive());
  parser.Clear();
  CHECK_FALSE(parser.began());
  REQUIRE(parser.Take("HTTP/1.1 503 Busy\r\nContent-Length: 1\r\n\r\nx") == ReplyState::kDone);
  CHECK(parser.status() == 503);
  CHECK(parser.keep_alive());
  CHECK(parser.body() == "x");
}

TEST_CASE("what no node answers is bad") {
  const std::string bytes = GENERATE(as<std::string>(),                                     //
                                     "SSH-2.0-OpenSSH_9.2\r\n\r\n",                         //
                                     "HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n",        //
                                     "HTTP/1.1 100 Continue\r\nContent-Length: 0\r\n\r\n",  //
                                     "HTTP/1.1 2x0 OK\r\nContent-Length: 0\r\n\r\n",        //
                                     "HTTP/1.1 200 OK\r\n\r\n",                             //
                                     "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n"
                                     "Content-Length: 5\r\n\r\n0\r\n\r\n",
                                     "HTTP/1.1 200 OK\r\nno colon\r\n\r\n",                     //
                                     "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n",           //
                                     "HTTP/1.1 200 OK\r\nContent-Length: 101\r\n\r\n",          //
                                     "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nxy",          //
                                     "HTTP/1.1 200 OK\r\nContent-Length: 99999999999999999999"  //
                                     "\r\n\r\n",
                                     "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n"
                                     "Content-Length: 1\r\n\r\nx");
  INFO(bytes);
  HttpReplyParser parser(kBodyMax);
  CHECK(TakeAll(&parser, bytes, bytes.size()) == ReplyState::kBad);
  CHECK_FALSE(parser.problem().ok());
}

TEST_CASE("a proxy's interim response, chunks and trailer are taken in any pieces") {
  const std::string bytes =
      "HTTP/1.1 100 Continue\r\n\r\n" +
      Reply("Transfer-Encoding: chunked\r\n", "5\r\nhello\r\n2;a=1\r\n\r\n\r\n0\r\nB: 1\r\n\r\n");
  for (size_t piece = 1; piece <= bytes.size(); ++piece) {
    HttpReplyParser parser;
    REQUIRE(TakeAll(&parser, bytes, piece) == ReplyState::kDone);
    CHECK(parser.status() == 200);
    CHECK(parser.keep_alive());
    CHECK(parser.body() == "hello\r\n");
  }
}

TEST_CASE("a response takes no memory for a body that it only announces") {
  CHECK(HttpReplyParser(kBodyMax).Take(
            "HTTP/1.1 304 Not Modified\r\nContent-Length: 1000000000000000\r\n\r\n") ==
        ReplyState::kDone);
  HttpReplyParser parser;
  CHECK(parser.Take(Reply("Content-Length: 1000000000000\r\n", "a")) == ReplyState::kMore);
  CHECK(parser.body().capacity() < 1'000);
  parser.Clear();
  CHECK(parser.Take(Reply("Transfer-Encoding: chunked\r\n", "1;" + std::string(70'000, 'a'))) ==
        ReplyState::kBad);
}

TEST_CASE("a head without end is bad before it fills the memory") {
  HttpReplyParser parser(kBodyMax);
  const std::string line = "X-Padding: " + std::string(500, 'x') + "\r\n";
  ReplyState state = parser.Take("HTTP/1.1 200 OK\r\n");
  size_t lines = 0;
  for (; state == ReplyState::kMore; ++lines) state = parser.Take(line);
  CHECK(state == ReplyState::kBad);
  CHECK(lines <= kReplyHeadBytesMax / line.size() + 1);
}

}  // namespace
}  // namespace trifecta::net
