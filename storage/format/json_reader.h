// The values of a JSON text that hold words, one after the other, however the text is laid out and
// however long it is.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/format/byte_source.h"
#include "storage/format/line.h"

namespace trifecta {

// Finds where values begin and end; whether they are sound is for their parser to say. One thread.
class JsonReader {
 public:
  enum Container : char { kArray = '[', kObject = '{' };

  // `member`: the values are the elements of the array that the objects at the top have under this
  // name, as {"results":["trial"]} has, or that objects in them have, as "a.b" in
  // {"a":{"b":["trial"]}}. What else is at the top is a value as well: a string, an object
  // without that array, an element of an array, so that no word is passed over where layouts are
  // mixed. Empty: they are the values at the top, and the elements of arrays there. The first
  // `bytes_max` bytes of a value are kept. `name` is that of the input, for errors.
  JsonReader(ByteSource source, std::string_view member, size_t bytes_max = kLineBytesMax,
             std::string_view name = "input");
  // The strict mode: the text must be one container, whose elements or members are the values. All
  // that lies between them is checked, so the text is valid if each value is. Otherwise, Next fails
  // with kInvalidArgument.
  JsonReader(ByteSource source, Container container, size_t bytes_max)
      : source_(std::move(source)), bytes_max_(bytes_max), container_(container) {}
  // In that mode, before the first Next. False if the text does not begin like the container, and
  // on a failure.
  bool Open();

  // The next value as a line: its text, its number among the values (from 1), and its length. False
  // at the end, and on a failure: see status(). kDataDamaged when the text ends within a value.
  bool Next(Line* value);
  const Status& status() const { return status_; }
  // Whether the last value is an element of an array called `member`.
  bool in_member() const { return in_array_ && !sought_.empty(); }
  // What an object so far had beside the array that is sought, and would be lost: "word", a string,
  // or "weights", an array that is not empty, as `search --json -w` prints them. "" for none.
  std::string_view found_beside() const { return beside_; }

 private:
  enum class Kind { kString, kNested, kOther, kPart };  // kNested: an array or object

  // These two make `text_` not empty. False at the end of the text, and on a failure.
  bool Fill();
  bool SkipSpace();
  bool NextPart(Line* value);
  // Returns false.
  bool FailAsMalformed(std::string_view cause);
  void BeginValue(Kind kind);

  // Whether `c` begins an object or array that holds what is sought; then it is entered.
  bool Enters(char c);
  // Skips what stands before the next value. False: `text_` is used up, or an object ended without
  // the array that is sought (`lacks_array_`).
  bool Begin();
  // Takes the value's bytes from `text_`. False: it goes on behind them.
  bool Scan();
  bool IsWanted();
  // Takes `bytes` from `text_`, and keeps them while they may be of an object without the array.
  void Use(size_t bytes);

  const ByteSource source_;
  const std::string member_;
  const size_t bytes_max_;
  const std::string name_;
  const char container_ = 0;
  std::string_view text_;  // read and not used yet
  uint64_t offset_ = 0;    // of its end
  // What is sought in each object that was entered: a part of member_.
  std::vector<std::string_view> sought_;
  bool in_array_ = false;  // the one with the values
  std::string key_;        // of the member that is being read, as it stands in the text
  bool has_key_ = false;

  // The object at the top that is being read, while the array that is sought was not found in it.
  std::string object_;
  uint64_t object_bytes_ = 0;
  bool has_array_ = false;
  std::string_view has_other_;  // what could stand beside it, as found_beside()
  bool lacks_array_ = false;    // the object has ended, and is a value itself
  std::string_view beside_;

  bool in_value_ = false;
  Kind kind_ = Kind::kOther;
  uint64_t depth_ = 0;  // within the value
  bool in_string_ = false, escaped_ = false;
  std::string value_;
  uint64_t value_bytes_ = 0;
  uint64_t number_ = 0;
  Status status_;
};

// Values that are looked at.
inline constexpr size_t kJudgedValues = 100;

// The first values of `text` as JsonReader finds them, without those that are not JSON; none
// unless most are. With `member` only those that stand in its arrays. `beside`: see
// JsonReader::found_beside.
std::vector<std::string> FirstValues(std::string_view text, std::string_view member,
                                     std::string_view* beside = nullptr);

// The first members of the objects at the top that are arrays of objects, or empty arrays. Beside
// GeoJSON's features, no other counts.
std::vector<std::string> NamesOfArrays(std::string_view text);
// Whether such an array usually accompanies the records, as "errors" does.
bool IsAsideName(std::string_view name);

}  // namespace trifecta
