// Writes answers with cpp-httplib: a Response in, the bytes of an HTTP answer out. The library
// makes the status line and the headers, cuts a stream into chunks, and leaves the body out for
// HEAD. Plain answers are put together here, byte for byte the same: the library spends 3 us on
// each, more than a search takes.
//
// Version 0.11.4 of it does not get to see requests, because it gets them wrong (each measured):
// - the target: a "?" within a query is refused, "q=a=b" is read as "b", and routes are tried one
//   by one as regular expressions;
// - the headers: their values are percent-decoded; any number and length is accepted; Range turns
//   any answer into 206; Accept-Encoding makes it compress (brotli: 35 ms for 28 KB); Expect is
//   answered before we know whether we want the body;
// - the body: form bodies above 8 KiB are refused, gzip is inflated without limit, the limit is not
//   applied to chunked ones, and what a handler leaves unread is taken for the next request.
// A request's head is therefore parsed by net/http/http_head.h and its body by net/body_decoder.h.
// Since the library answers only what it has read, it reads an empty request instead.
#pragma once

#include <memory>
#include <string>

#include "net/http/http.h"

namespace trifecta::net {

class AnswerWriter {
 public:
  AnswerWriter();
  ~AnswerWriter();

  // What the form of an answer depends on in its request.
  struct Form {
    bool head = false;  // the method is HEAD: no body
    bool http10 = false;
    std::string more_headers;  // lines, each with CR LF in front of it
  };

  // Appends the answer to `*bytes`. A streamed one goes to `sink` piece by piece, and only its end
  // is left in `*bytes`. Every answer gets a Date, and "Cache-Control: no-cache" and
  // "X-Content-Type-Options: nosniff" unless it has others. False when a stream did not come to its
  // end: the connection must then be closed, whatever the answer says. Any thread; never throws.
  bool Write(const Form& form, Response&& response, BodyWriter* sink, std::string* bytes);

 private:
  class Library;
  const std::unique_ptr<Library> library_;
};

}  // namespace trifecta::net
