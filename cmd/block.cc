// `trifecta block` and `trifecta unblock`.
#include "cmd/words.h"

namespace trifecta::cmd {

int RunBlock(Context& context) { return ChangeWords(context, WordChange::kBlock); }

int RunUnblock(Context& context) { return ChangeWords(context, WordChange::kUnblock); }

}  // namespace trifecta::cmd
