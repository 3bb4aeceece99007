// The part of RecogniseJson for objects that are read with --items, or by a collection's fields.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "cmd/load/json_kind.h"

namespace trifecta::cmd {

struct JudgedJson {
  ListKind kind;
  bool lacks_text = false;   // so the objects may only wrap the records
  bool is_recalled = false;  // they have the collection's stored fields
};

// `values` are the first of an input that is laid out as `kind` says. Nothing if they are not read
// that way.
std::optional<JudgedJson> JudgeJsonItems(std::span<const std::string> values,
                                         const JsonInput& input, ListKind kind);

}  // namespace trifecta::cmd
