#include "cmd/words.h"

namespace trifecta::cmd {

int RunDel(Context& context) { return ChangeWords(context, WordChange::kDelete); }

}  // namespace trifecta::cmd
