// Fits the details that a record gives into the room that its item has. Pure.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "storage/base/details.h"

namespace trifecta {

// The bytes that details may take in the body of `item`, which has none yet. The item's record gets
// its `record_bytes` first, unless that would leave them less than kAssuredDetailsBytes.
size_t RoomForDetails(const Item& item, std::span<const Detail> details, size_t record_bytes = 0);

// Whether they need no change to fit.
bool DetailsFit(std::span<const Detail> details, size_t room);

// Short details get room first. Prose that does not fit loses its repeated words, and becomes
// private. Returns whether other words were lost too.
bool FitDetails(size_t room, std::vector<Detail>* details);

}  // namespace trifecta
