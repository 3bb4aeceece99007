// Chooses the symbols of a base file from a sample of its suffixes.
//
// As in FSST, each round parses the sample with the symbols so far, and keeps the tokens and the
// concatenations of adjacent tokens that cover the most bytes. Early rounds read only a part of the
// sample. A last step drops the symbols that save less than they take in the table.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "storage/tablet/base_format.h"
#include "storage/tablet/symbol_encoder.h"

namespace trifecta::storage {

// Every so many of the suffixes, which have `bytes` together, make a good sample.
size_t SampleStepFor(size_t bytes);

// `sample` is every `step`th suffix, each followed by kSymbolBytesMax readable bytes. The same
// sample always gives the same symbols.
SymbolList TrainSymbols(std::span<const std::string_view> sample, size_t step);

}  // namespace trifecta::storage
