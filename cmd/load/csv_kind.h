// Columns with a separator between them, as spreadsheets and databases export them (CSV).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>

#include "cmd/load/list_kind.h"

namespace trifecta::cmd {

struct Separators {
  char character = 0;
  int64_t count = 0;  // in each line; 0: there are none, or the lines differ
};

// By the first lines of an input, here and below.
Separators SeparatorsOf(std::span<const std::string_view> lines);

// Whether the first line has the names of the columns: none of the names is a number, and there are
// numbers below one, or one is called "word", "name" or the like.
bool HasColumnNames(std::span<const std::string_view> lines, char separator);

// The column where the words are, from 1: the one called "word", "name" or the like, else the first
// with anything but numbers below its name.
size_t WordColumnOf(std::span<const std::string_view> lines, char separator);

// The part of RecogniseList for lines that are CSV beyond doubt: some fields are in quotes, the
// last column has numbers, or the first line has the names of the columns. Nothing for others,
// which may be words with a comma in them.
std::optional<ListKind> RecogniseCsv(std::span<const std::string_view> lines);

// A stricter test for `load --replace`, where mistaking a table for a list deletes the real words.
// It judges by most lines of the sample, so that a title or a multi-line cell does not hide the
// table. In a file named .csv or .tsv, one row is enough. Nothing for a list of words.
std::optional<ListKind> RecogniseIrregularTable(std::string_view sample,
                                                std::string_view file_name);

// Whether the sample is sorted, as `trifecta dump` prints it, and most of its lines are stored
// words. Such lines are words, however much they look like rows.
bool IsDumpOfStoredWords(std::string_view sample,
                         const std::function<bool(std::string_view word)>& is_stored);

}  // namespace trifecta::cmd
