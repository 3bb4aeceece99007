#include "storage/base/value.h"

#include <new>

namespace trifecta {

Value::Block* Value::Allocate(std::string_view bytes) {
  auto* const block = new (::operator new(sizeof(Block) + bytes.size()))
      Block{1, static_cast<uint32_t>(bytes.size())};
  bytes.copy(reinterpret_cast<char*>(block + 1), bytes.size());
  return block;
}

void Value::Release(Block* block) noexcept {
  if (block->references.fetch_sub(1, std::memory_order_acq_rel) == 1) ::operator delete(block);
}

}  // namespace trifecta
