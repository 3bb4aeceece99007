// The inputs of a load in their order, of which one is open at a time, however many there are. Each
// is looked at before anything is sent. A file is opened again to be read; standard input and
// pipes, which cannot be read twice, stay open and keep their beginning, and so does a sole file.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cmd/cli/command.h"
#include "cmd/load/begun_input.h"
#include "cmd/load/load_job.h"

namespace trifecta::cmd {

class Inputs {
 public:
  using IsStored = std::function<bool(std::string_view word)>;

  // `process` outlives this. `is_stored` is called only for input that may be a dump.
  Inputs(LoadOptions options, const Process* process, IsStored is_stored)
      : options_(std::move(options)), process_(*process), is_stored_(std::move(is_stored)) {}

  enum class Which { kFiles, kPipes };

  // Looks at all inputs of that kind, and says through `out` what they are. The failure of the
  // first that cannot be read or is not a list of words.
  std::optional<Error> Check(Which which, Output* out);

  // The input with its beginning, to be read once.
  Result<BegunInput> Take(size_t index);
  // Goes to the next file of an archive. False when there is none. kInvalidArgument when it is not
  // a list of words, which Check cannot tell of what comes through a pipe.
  Result<bool> Next(BegunInput* begun, uint64_t first_line) const;

  // The name of the first input that Check found to hold items; empty if there is none.
  const std::string& with_items() const { return with_items_; }

  // The fields that Check chose first, as a setting; empty if it chose none.
  const std::string& setting() const { return setting_; }
  // Those of each input, also where they follow the collection's.
  const std::set<std::string>& all_chosen() const { return all_chosen_; }
  // See UnsearchedColumn; of the same input.
  const std::string& unsearched() const { return unsearched_; }
  // See OfferedNumbers; likewise.
  const std::vector<std::string>& offered() const { return offered_; }
  // What Check said about tables, and its notes.
  const std::vector<std::string>& notes() const { return notes_; }

  // Bytes of all inputs as they are stored; 0 when that is not known. After Check.
  uint64_t size() const { return pipes_ ? 0 : size_; }

 private:
  Result<BegunInput> Begin(size_t index) const;
  std::optional<Error> Look(Which which);
  void Remember(const ImportPlan& plan);
  // Notes down what the input is taken for.
  void Tell(const BegunInput& begun);
  Error Refuse(size_t index, const BegunInput& begun) const;
  Error FailToBegin(size_t index, const Status& status) const;
  // How to load the output of the shell command `producer` in place of input `index`. `load` is the
  // user's command, without its files. Without a producer, the inputs stay as they are.
  std::string Suggest(size_t index, const std::string& producer, std::string load) const;

  LoadOptions options_;
  const Process& process_;
  const IsStored is_stored_;
  std::map<size_t, BegunInput> kept_;
  uint64_t size_ = 0;
  bool pipes_ = false;
  std::string with_items_, setting_, unsearched_;
  std::set<std::string> all_chosen_;
  std::string told_;       // what the last input was said to be
  size_t told_count_ = 0;  // of how many something was said
  std::vector<std::string> told_lines_, notes_, offered_;
};

}  // namespace trifecta::cmd
