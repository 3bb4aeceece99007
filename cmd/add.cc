#include "cmd/words.h"

namespace trifecta::cmd {

int RunAdd(Context& context) {
  const bool if_absent = context.arguments().Has("if-absent");
  return ChangeWords(context, if_absent ? WordChange::kAddIfAbsent : WordChange::kAdd);
}

}  // namespace trifecta::cmd
