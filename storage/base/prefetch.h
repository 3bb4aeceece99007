// Has the processor fetch memory that will be read soon.
#pragma once

namespace trifecta {

// The address need not be mapped. Use this and not __builtin_prefetch: GCC 12 takes a function that
// does nothing else for one without effect, and drops its calls without a warning. The empty asm
// statement prevents that.
inline void Prefetch(const void* address) {
  __builtin_prefetch(address);
  asm volatile("");
}

}  // namespace trifecta
