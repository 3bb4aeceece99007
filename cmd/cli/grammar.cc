#include "cmd/cli/grammar.h"

#include <algorithm>
#include <array>

#include "cmd/cli/command.h"
#include "net/api/collection_settings.h"
#include "net/api/search_parameters.h"
#include "storage/base/item_members.h"

namespace trifecta::cmd {
namespace {

constexpr OptionSpec kGlobalOptions[] = {
    {"--node", "HOST[:PORT]",
     "node to contact, or http[s]://HOST[:PORT][/PATH]; repeat the option or use commas for "
     "several",
     ""},
    {"-C,--collection", "NAME", "use this collection instead of the default one", ""},
    {"--consistency", "LEVEL", "replicas that must respond: one, quorum or all", "one|quorum|all"},
    {"--timeout", "TIME", "request timeout, such as 500ms, 5s or 1m (default: 5s)", ""},
    {"--token-file", "FILE", "read the access token from this file", ""},
    {"--ca", "FILE", "CA certificate for https:// nodes (default: the system's trusted CAs)", ""},
    {"--config", "FILE", "read this configuration file instead of the default ones", ""},
    {"--json", "", "print results and errors as JSON", ""},
    {"-q,--quiet", "", "print only errors to standard error", ""},
    {"-v,--verbose", "", "show where settings come from and which nodes are tried", ""},
    {"--no-color", "", "disable colors, like NO_COLOR", ""},
    {"-h", "", "print a summary of the help", ""},
    {"--help", "", "print the full help", ""},
    {"-V,--version", "", "print the version", ""},
};

// The options of a command, with one for each of the item `members` after the option `after`.
template <size_t kOwn, size_t kMembers>
constexpr auto WithMembers(const OptionSpec (&own)[kOwn], std::string_view after,
                           std::span<const ItemMember, kMembers> members,
                           ItemMember::Option ItemMember::*which = &ItemMember::option) {
  std::array<OptionSpec, kOwn + kMembers> all{};
  size_t count = 0;
  for (const OptionSpec& option : own) {
    all[count++] = option;
    if (option.names != after) continue;
    for (const ItemMember& member : members) {
      all[count++] = {(member.*which).flag, (member.*which).argument, (member.*which).help, ""};
    }
  }
  return all;
}

constexpr OptionSpec kTtlOption = {
    "--ttl", "TIME", "delete the entry after this time, such as 90s, 15m, 1h or 7d, or never", ""};

constexpr OptionSpec kDetailOption = {
    "--detail", "NAME=TEXT", "a detail with a name, such as author=Tolkien; may be repeated", ""};

constexpr OptionSpec kNoValueOption = {"--no-value", "", "remove the stored value", ""};

constexpr OptionSpec kOwnAddOptions[] = {
    {"--weight", "N", "weight of the words, such as how often they are searched for", ""},
    {"--value", "TEXT", "store this string with the words", ""},
    {"--if-absent", "", "leave an existing word unchanged, and exit with 1", ""},
    kNoValueOption,
    {"--id", "ID", "id of the item (default: its text)", ""},
    kDetailOption,
    kTtlOption,
};
constexpr auto kAddOptions = WithMembers(kOwnAddOptions, "--id", std::span(kItemMembers));

constexpr OptionSpec kOnlyValueOption = {
    "--values,--value", "", "print only the value: a string as it is, anything else as JSON", ""};

constexpr OptionSpec kValuesOption = {
    "--value,--values", "", "print a tab and the value, as JSON, at the end of each line", ""};

constexpr OptionSpec kIncrementOptions[] = {
    kOnlyValueOption,
    {"--existing", "", "skip a word that does not exist instead of adding it", ""},
    kTtlOption,
};

constexpr OptionSpec kOwnUpdateOptions[] = {
    {"--text", "TEXT", "new text", ""},
    {"--weight", "N", "new weight", ""},
    kDetailOption,
    kTtlOption,
    {"--value", "TEXT", "new value, a string", ""},
    {"--value-json", "JSON", "members to set in the value; null removes one", ""},
    kNoValueOption,
    {"--add-tag", "TAG", "tag to add; may be repeated", ""},
    {"--remove-tag", "TAG", "tag to remove; may be repeated", ""},
};
constexpr auto kUpdateOptions = WithMembers(kOwnUpdateOptions, "--weight", kTaggedMembers);

constexpr OptionSpec kTagFilterOption = {
    "--tag", "TAG",
    "only items with this NAME=VALUE; repeated: OR within a name, AND between names", ""};

constexpr OptionSpec kDelOptions[] = {
    {"--prefix", "PREFIX", "delete every word, or item by id, that begins with this text", ""},
    kTagFilterOption,
    {"--yes", "", "with --prefix or --tag: do not ask for confirmation", ""},
};

constexpr OptionSpec kCountOptions[] = {kTagFilterOption};

constexpr OptionSpec kTagsOptions[] = {
    {"-n,--limit", "N", "print at most N values (default: 10)", ""},
    kTagFilterOption,
};

constexpr OptionSpec kSuggestOptions[] = {
    {"-n,--limit", "N", "print at most N suggestions (default: 10)", ""},
    kTagFilterOption,
};

constexpr OptionSpec kMissesOptions[] = {
    {"-n,--limit", "N", "print at most N queries (default: 20)", ""},
};

constexpr OptionSpec kGetOptions[] = {
    {"-w,--weights", "", "print a tab and the weight after each word", ""},
    kOnlyValueOption,
    {"--longest", "", "print the longest stored word that begins each given one", ""},
    {"--delimiter", "TEXT", "with --longest: that word must end at or with this text, such as /",
     ""},
    {"--records", "", "print an item as JSON, with the record that it was derived from", ""},
};

constexpr OptionSpec kOwnSearchOptions[] = {
    {"-n,--limit", "N", "print at most N words (default: 10)", ""},
    {"--all", "", "print all matching words", ""},
    {"--order", "ORDER", "weight (ranked), or byte order: asc, desc (default: weight)",
     "weight|asc|desc"},
    {"--desc", "", "same as --order desc", ""},
    {"--after", "NEXT",
     "continue from the cursor of the previous page, or with --order from a word", ""},
    {"--delimiter", "TEXT", "list one level: cut each word after the next TEXT, such as /", ""},
    {"-i,--fold", "", "ignore case, accents and punctuation", ""},
    {"--typos", "N",
     "typos to allow: 0, 1, 2, or auto: only if nothing else matches (default: 0 for words, auto "
     "for items)",
     "auto|0|1|2"},
    kTagFilterOption,
    {"--ranking", "RANKING",
     "rank items by weight or relevance (default: the collection's setting)", "weight|relevance"},
    {"--match", "TERMS", "under relevance, items need all terms, or most (default)", "all|most"},
    {"--tolerance", "HOW", "under relevance, normal or wide (default: the collection's setting)",
     "normal|wide"},
    {"--explain", "", "with relevance, show how each item matched", ""},
    {"--no-log", "", "keep this search out of the collection's query log", ""},
    {"--visitor", "NAME", "who is searching, for the query log (default: this address)", ""},
    {"--ids", "", "print the item's id and a tab before each text", ""},
    {"-w,--weights", "", "print a tab and the weight after each word", ""},
    kValuesOption,
    {"-0,--null", "", "end each word with NUL instead of a newline", ""},
};

constexpr auto kSearchOptions = [] {
  std::array<OptionSpec, std::size(kOwnSearchOptions) + std::size(net::kContextParameters)> all{};
  auto* next = all.begin();
  for (const OptionSpec& option : kOwnSearchOptions) {
    *next++ = option;
    if (option.names != kTagFilterOption.names) continue;
    for (const net::ContextParameter& one : net::kContextParameters)
      *next++ = {one.flag, one.placeholder, one.help, ""};
  }
  return all;
}();

constexpr auto kCreateOptions = [] {
  std::array<OptionSpec, std::size(net::kSettings)> options{};
  std::ranges::transform(net::kSettings, options.begin(), [](const net::Setting& setting) {
    return OptionSpec{setting.flag(), setting.placeholder(), setting.help, setting.choices};
  });
  return options;
}();

constexpr OptionSpec kProgressOption = {
    "--progress", "HOW", "auto (default), bar, log (every 10 s) or none", "auto|bar|log|none"};

constexpr OptionSpec kSetOptions[] = {
    {"--rederive", "", "with fields: keep records from now on, and derive any stale items", ""},
    {"--no-wait", "", "with fields: return once the setting is changed", ""},
    {"--dry-run", "", "with fields: show what they make of stored records, but change nothing", ""},
    kProgressOption,
};

constexpr OptionSpec kFieldsOptions[] = {
    {"--add", "ROLE=COLUMN", "give a column a role, such as details=author; may be repeated", ""},
    {"--remove", "ROLE=COLUMN", "take a role from a column; may be repeated", ""},
    {"--no-wait", "", "return before the stored items follow the change", ""},
    {"--dry-run", "", "print the table after the change, but change nothing", ""},
    kProgressOption,
};

constexpr OptionSpec kDropOptions[] = {
    {"--yes", "", "do not ask for confirmation", ""},
};

constexpr OptionSpec kRulesOptions[] = {
    {"--yes", "", "accept a file that is empty, or much shorter than the stored list", ""},
};

constexpr OptionSpec kDumpOptions[] = {
    kTagFilterOption,
    {"--ndjson", "", "print a JSON object per line, with weight and value", ""},
    {"--records", "", "include the records that items were derived from", ""},
    {"--blocked", "", "print the blocked words instead", ""},
    kValuesOption,
    {"-w,--weights", "", "print a tab and the weight after each word", ""},
    {"-0,--null", "", "end each word with NUL instead of a newline", ""},
};

constexpr OptionSpec kKeyOptions[] = {
    {"--key-file", "FILE", "sign with the first search secret in this file (default: a node signs)",
     ""},
    {"--expires", "TIME", "lifetime of the key, such as 15m, 1h or 30d (default: unlimited)", ""},
    {"--tag", "TAG", "filter that applies to every search; may be repeated", ""},
    {"--id", "TEXT", "make the key differ from others with equal claims (needs --key-file)", ""},
};

constexpr OptionSpec kCheckOptions[] = {
    {"--words", "", "print the readable words, each with a tab and its weight", ""},
    {"--ndjson", "", "print them as a JSON object per line, with values and blocks", ""},
};

constexpr OptionSpec kOwnLoadOptions[] = {
    {"--items", "", "read the input as items, which needs -C", ""},
    {"--delete", "", "delete the entries instead of adding them", ""},
    {"--update", "", "change only the given parts of existing entries", ""},
    {"--records", "", "with --update: fail unless records are kept", ""},
    {"--increment", "", "add the listed number, or 1, to each weight", ""},
    {"--existing", "", "with --increment: skip words that do not exist", ""},
    {"--replace", "", "replace all entries; atomic with -C", ""},
    {"--sync", "", "write only what differs, and delete the rest", ""},
    {"--keep-weights", "", "with --sync: keep the weights of existing entries", ""},
    {"--tag", "TAG", "with --sync: sync only the items with this tag", ""},
    {"--expect", "N", "with --sync or --replace: require exactly N rows", ""},
    {"--yes", "", "with --sync or --replace: accept any loss", ""},
    {"--format", "FORMAT",
     "auto (default), lines, csv, tsv, xlsx, json, ndjson, counts (of uniq -c) or ranked (top "
     "first)",
     "auto|lines|counts|ranked|csv|tsv|xlsx|json|ndjson"},
    {"--field", "COLUMN", "column with the word, or with an item's text", ""},
    {"--join-field", "COLUMN", "column to append to the text; may be repeated", ""},
    {"--weight-field", "COLUMN", "column with the weight, or none", ""},
    {"--id-field", "COLUMN", "column with an item's id", ""},
    {"--exact-tag-field", "[NAME=]COLUMN", "column with a tag that search keys rely on", ""},
    {"--whole-record", "", "make each record the value, which visitors see", ""},
    {"--rename", "OLD=NEW", "read the column OLD as NEW; may be repeated", ""},
    {"--search-all", "", "search all other texts too, without showing them", ""},
    {"--hide-field", "COLUMN", "column that searches never show; may be repeated", ""},
    {"--discard-field", "COLUMN", "column that is not stored; may be repeated", ""},
    {"--no-records", "", "store only the columns that have a role", ""},
    {"--list-separator", "TEXT", "split cells of tags and aliases at this text", ""},
    {"--sheet", "SHEET", "name or number of the workbook's sheet to read", ""},
    {"--encoding", "NAME", "encoding of the input, such as WINDOWS-1250", ""},
    {"-0,--null", "", "words end with NUL instead of a newline", ""},
    {"--batch", "N", "lines per request (default: 10000)", ""},
    {"--parallel", "N", "maximum concurrent requests (default: 4)", ""},
    {"--on-error", "WHAT", "skip invalid lines (default), or stop at one", "skip|stop"},
    {"--on-repeat", "last", "if a word or id has differing rows, take the last", "last"},
    {"--weight-scale", "N", "multiply each weight by N, and round it", ""},
    {"--style", "COLUMN=STYLE",
     "how a column is written: point, comma, dmy, mdy, mixed, lat-first or lon-first; may be "
     "repeated",
     ""},
    {"--rejects", "FILE", "write the rejected lines to this file, unchanged", ""},
    {"--start-line", "N", "start at this line of the first file", ""},
    {"--no-wait", "", "return before the nodes have indexed the items", ""},
    {"--dry-run", "", "check and preview the input, but store nothing", ""},
    kProgressOption,
};
constexpr auto kLoadOptions =
    WithMembers(kOwnLoadOptions, "--id-field", std::span(kItemMembers), &ItemMember::load_option);

constexpr OptionSpec kBackupOptions[] = {
    {"--metrics-file", "FILE", "once the backup is complete, write its time there for Prometheus",
     ""},
    kProgressOption,
};

constexpr OptionSpec kRestoreOptions[] = {
    {"--merge", "", "add only the missing words to non-empty collections", ""},
    {"--replace", "", "replace named collections, each in one step, with their settings", ""},
    {"--replace-policy", "",
     "with --replace: forget the hidden, discard and exact paths and the max_loss that the backup "
     "lacks",
     ""},
    {"--yes", "", "with --replace: accept the loss of any number of entries", ""},
    {"--dry-run", "", "verify and describe the backup without contacting a node", ""},
    kProgressOption,
};

constexpr OptionSpec kPingOptions[] = {
    {"-c,--count", "N", "number of requests (default: 3)", ""},
    {"--wait", "TIME", "first wait up to TIME for the node to be ready", ""},
};

constexpr OptionSpec kStatusOptions[] = {
    {"--wait", "TIME", "wait up to TIME for the node to be ready", ""},
};

constexpr OptionSpec kHealthOptions[] = {
    {"--wait", "TIME", "wait up to TIME for a ready node and a healthy cluster", ""},
};

constexpr OptionSpec kChangeOptions[] = {
    {"--dry-run", "", "show which replicas would move; change nothing", ""},
};

constexpr OptionSpec kReplaceOptions[] = {
    {"--dry-run", "", "only check whether the node can be replaced", ""},
};

constexpr OptionSpec kRecoverOptions[] = {
    {"--dry-run", "", "show what survives and what is lost; change nothing", ""},
    {"--yes", "", "do not ask for confirmation", ""},
};

constexpr OptionSpec kDrainOptions[] = {
    {"--dry-run", "", "show what would become unavailable; change nothing", ""},
    {"--yes", "", "do not ask for confirmation, even if some words would become unavailable", ""},
};

constexpr OptionSpec kRepairOptions[] = {
    {"--dry-run", "", "show which nodes would be compared; change nothing", ""},
};

constexpr CommandSpec kCommands[] = {
    {"add", "WORD... | -", "add words or items",
     "With -, words are read from standard input, one per line. For large inputs, use load. An "
     "existing word keeps its weight, its value and its expiry, unless options name them. "
     "In a collection of items, each WORD is the text of an item, which replaces "
     "the item of the same id. Options for parts of an item, such as --id, need -C, and create a "
     "collection of items if it does not exist.",
     "trifecta add trial triathlon\n"
     "trifecta add --weight 120 trial\n"
     "trifecta -C links add sale --value https://example.org/x --if-absent\n"
     "trifecta -C cities add Munich --id 2867714 --alias München --tag country=DE\n"
     "cut -d, -f1 names.csv | trifecta add -",
     1, kManyArguments, ArgumentKind::kWord, kAddOptions, RunAdd},
    {"increment", "WORD [N]", "add 1, or N, to a word's weight",
     "Prints the new weight. A word that does not exist is added. For an item, WORD is its id, and "
     "the item must exist.",
     "trifecta increment trial", 1, 2, ArgumentKind::kWord, kIncrementOptions, RunIncrement},
    {"update", "WORD", "change parts of a word, or of an item by id",
     "Keeps everything else, including concurrent increments and updates. The entry must exist.",
     "trifecta -C shop update 42 --add-tag sale", 1, 1, ArgumentKind::kWord, kUpdateOptions,
     RunUpdate},
    {"del", "WORD... | -", "delete words, or items by id or tag",
     "With -, words are read from standard input, one per line. With --prefix or --tag, the "
     "entries "
     "that 'dump' lists are deleted, after a confirmation.",
     "trifecta del trial\n"
     "trifecta del --prefix /usr/share/doc/\n"
     "trifecta -C shop del --tag vendor=acme",
     0, kManyArguments, ArgumentKind::kWord, kDelOptions, RunDel},
    {"get", "WORD... | -", "print the given words, or items by id",
     "With -, words are read from standard input, one per line. The exit status is 1 if none of "
     "them exists, and 4 if the collection does not. Of an item, "
     "the text is printed; a terminal and --json get all of its parts.",
     "trifecta get trial || echo not found\n"
     "trifecta -C links get --longest --delimiter / --value go/docs/api",
     1, kManyArguments, ArgumentKind::kWord, kGetOptions, RunGet},
    {"block",
     "WORD... | -",
     "hide words, also from later loads",
     "A blocked word is not found or counted until it is unblocked. The block remembers it: adds "
     "and deletes change what is remembered, and increments skip it. 'trifecta dump --blocked' "
     "lists the blocked words. For an item, WORD "
     "is its id.",
     "trifecta block spam",
     1,
     kManyArguments,
     ArgumentKind::kWord,
     {},
     RunBlock},
    {"unblock",
     "WORD... | -",
     "lift blocks",
     "Each blocked word returns as the block remembers it, if it existed. The exit status is 1 if "
     "none of the words was blocked.",
     "trifecta unblock spam",
     1,
     kManyArguments,
     ArgumentKind::kNone,
     {},
     RunUnblock},
    {"search", "PREFIX | TERM...", "find words by prefix, or items by any term",
     "An exact match comes first, then the other words by descending weight, with ties in byte "
     "order. An empty prefix ('') matches every word. In a collection of items, each term must "
     "begin a term of the text or of an alias, in any order and whatever its case and accents; "
     "fewer typos rank first, then greater weight. Ranking by relevance also favors exact names "
     "and phrases, and tolerates extra words. The exit status is 1 if nothing matches, and 4 "
     "if the collection does not exist.",
     "trifecta search tria\n"
     "trifecta search zuri --fold --typos auto\n"
     "trifecta search /usr/share/ --delimiter /\n"
     "trifecta search '' --all --order desc\n"
     "trifecta -C cities search york new --tag country=US\n"
     "trifecta -C cities search spring --near 42.36,-71.06 --facet country",
     1, kManyArguments, ArgumentKind::kWord, kSearchOptions, RunSearch},
    {"suggest", "TEXT...", "complete a phrase, even one that is not stored",
     "It needs -C and a collection of items, such as past queries. The end of TEXT is completed "
     "from the ends of their texts. The exit status is 1 if there is no suggestion.",
     "trifecta -C queries suggest cheap flights to bos", 1, kManyArguments, ArgumentKind::kNone,
     kSuggestOptions, RunSuggest},
    {"count", "[PREFIX]", "count the words that start with a prefix",
     "For items, PREFIX applies to their ids.", "trifecta count tri", 0, 1, ArgumentKind::kWord,
     kCountOptions, RunCount},
    {"tags", "NAME [TEXT]", "complete the values of a tag, commonest first",
     "It needs -C and a collection of items. TEXT matches any term of a value, whatever its case "
     "and accents. Each line has a value, a tab and the number of its items. The exit status is 1 "
     "if nothing matches.",
     "trifecta -C shop tags brand sams\n"
     "trifecta -C shop tags brand --tag category=Phones",
     1, 2, ArgumentKind::kNone, kTagsOptions, RunTags},
    {"load", "[FILE...|-]", "add or delete words or items in bulk",
     "Input is a table (CSV, TSV or xlsx), JSON, or one word per line, optionally with a tab and a "
     "weight. It may be compressed. Without FILE, standard input is read. A COLUMN is a header, a "
     "number or a JSON member; without flags, headers such as query and count decide. See "
     "trifecta(1) for the details.",
     "trifecta load words.txt.gz --rejects bad.txt\n"
     "trifecta -C shop load --items products.csv\n"
     "sort queries.log | uniq -c | trifecta load --format counts",
     0, kManyArguments, ArgumentKind::kFile, kLoadOptions, RunLoad},
    {"dump", "[PREFIX]", "print all words with a prefix, in byte order",
     "Items are printed as a JSON object per line, which load reads back. For them, PREFIX and the "
     "order apply to ids.",
     "trifecta dump > words.txt\n"
     "trifecta -C old dump --ndjson | trifecta -C new load",
     0, 1, ArgumentKind::kWord, kDumpOptions, RunDump},
    {"synonyms", "[FILE|-]", "print or replace the synonyms of a collection",
     "It needs -C and a collection of items. FILE has a comma-separated group per line, and # "
     "begins a comment. An empty file removes all synonyms, and needs --yes. They apply when items "
     "are ranked by "
     "relevance.",
     "echo 'sofa, couch' | trifecta -C shop synonyms -\n"
     "trifecta -C shop synonyms",
     0, 1, ArgumentKind::kFile, kRulesOptions, RunSynonyms},
    {"pins", "[FILE|-]", "print or replace the pins of a collection",
     "It needs -C and a collection of items. Each line of FILE has a query and the ids of up to 10 "
     "items, separated by commas. Under relevance, those items lead the results of the query. An "
     "empty file removes all pins, and needs --yes.",
     "echo 'iphone case, 42, 7' | trifecta -C shop pins -\n"
     "trifecta -C shop pins",
     0, 1, ArgumentKind::kFile, kRulesOptions, RunPins},
    {"blocked-terms", "[FILE|-]", "print or replace the terms that suggestions must not contain",
     "It needs -C and a collection of items. FILE has a term or a phrase per line. An empty file "
     "removes all terms, and needs --yes.",
     "trifecta -C queries blocked-terms offensive.txt\n"
     "trifecta -C queries blocked-terms",
     0, 1, ArgumentKind::kFile, kRulesOptions, RunBlockedTerms},
    {"misses", "", "list the commonest queries without a full match",
     "It needs -C and a collection with the setting query_log. Each line has a query, the number "
     "of its visitors and its latest result (none, partial or corrected), separated by tabs.",
     "trifecta collection set shop query_log shop-queries\n"
     "trifecta -C shop misses",
     0, 0, ArgumentKind::kNone, kMissesOptions, RunMisses},
    {"backup", "FILE | -", "write all collections to a file",
     "The backup holds words, items, weights, values, blocks and the settings of collections; with "
     "-C, "
     "only "
     "those of that collection. The cluster stays online. The backup includes every write "
     "acknowledged before it began, or a "
     "newer version. The file appears under its name only when it is complete. With -, the backup "
     "goes to "
     "standard output.",
     "trifecta backup words.zst\n"
     "trifecta backup - | ssh store 'cat >words.zst'",
     1, 1, ArgumentKind::kFile, kBackupOptions, RunBackup},
    {"restore", "FILE | -", "restore collections from a backup",
     "The cluster may differ in size from the one that was backed up. The collections to restore "
     "must be empty or absent unless --merge or --replace is given. With -C, only that collection "
     "is restored. "
     "A file is verified before anything is sent; piped input is stored as it is "
     "read.",
     "trifecta restore words.zst\n"
     "trifecta restore --dry-run words.zst",
     1, 1, ArgumentKind::kFile, kRestoreOptions, RunRestore},
    {"collection list",
     "[PREFIX]",
     "list the named collections",
     "On a terminal, types and counts are shown too.",
     "trifecta collection list tenant-",
     0,
     1,
     ArgumentKind::kCollection,
     {},
     RunCollectionList},
    {"collection create", "NAME", "create a collection",
     "A name has 1 to 48 characters of a-z, 0-9, '_', '.' and '-', and begins with a letter or "
     "digit. The first write to a collection also creates it, with the type of what is written.",
     "trifecta collection create cities", 1, 1, ArgumentKind::kNone, kCreateOptions,
     RunCollectionCreate},
    {"collection set", "NAME KEY VALUE", "change a setting of a collection",
     "KEY is an option of 'collection create' with underscores, such as ranking or max_loss. Only "
     "the type and the half-life cannot change. An empty VALUE removes a setting such as fields, "
     "language, query_log or max_loss. No reload is needed, and every node obeys once the command "
     "succeeds.",
     "trifecta collection set shop ranking relevance\n"
     R"(trifecta collection set shop fields '{"id":"sku","text":"name"}')",
     3, 3, ArgumentKind::kCollection, kSetOptions, RunCollectionSet},
    {"collection fields", "NAME", "show or change the roles of a collection's columns",
     "The roles are the members of the setting fields: id, text, weight, order, aliases, tags, "
     "exact, split, details, search, location, numbers, expires, value, hidden and discard. After "
     "a change, the nodes derive the stored items again from their records.",
     "trifecta collection fields shop --add details=brand --add hidden=cost", 1, 1,
     ArgumentKind::kCollection, kFieldsOptions, RunCollectionFields},
    {"collection show",
     "NAME",
     "show a collection's settings and size",
     "The exit status is 1 if the collection does not exist.",
     "trifecta collection show cities",
     1,
     1,
     ArgumentKind::kCollection,
     {},
     RunCollectionShow},
    {"collection drop", "NAME", "delete a collection and all its entries",
     "The command asks for confirmation. It repeats the request until the cluster acknowledges it, "
     "for up to 12 times --timeout.",
     "trifecta collection drop cities --yes", 1, 1, ArgumentKind::kCollection, kDropOptions,
     RunCollectionDrop},
    {"cluster-status",
     "",
     "show cluster health (also: cluster status)",
     "The exit status is 1 if the cluster is not healthy.",
     "",
     0,
     0,
     ArgumentKind::kNone,
     {},
     RunClusterStatus},
    {"cluster status",
     "",
     "the same as cluster-status",
     "",
     "",
     0,
     0,
     ArgumentKind::kNone,
     {},
     RunClusterStatus},
    {"cluster nodes",
     "",
     "list the nodes: ID, address, zone, state",
     "",
     "",
     0,
     0,
     ArgumentKind::kNone,
     {},
     RunClusterNodes},
    {"cluster ring",
     "",
     "list the partitions and their replicas",
     "",
     "",
     0,
     0,
     ArgumentKind::kNone,
     {},
     RunClusterRing},
    {"cluster owners",
     "WORD...",
     "list the replicas of a word or prefix",
     "",
     "trifecta cluster owners trial",
     1,
     kManyArguments,
     ArgumentKind::kWord,
     {},
     RunClusterOwners},
    {"cluster decommission", "NODE", "move a live node's data and remove the node",
     "NODE is a node ID, its first 8 characters, or an address. Reads and writes continue. The "
     "node exits after it has left. The command waits for the decommission, which continues if you "
     "interrupt the command.",
     "trifecta cluster decommission 10.0.0.2:8000 --dry-run\n"
     "trifecta cluster decommission 10.0.0.2:8000",
     1, 1, ArgumentKind::kNode, kChangeOptions, RunClusterDecommission},
    {"cluster remove", "NODE...", "remove nodes that are permanently down",
     "NODE is a node ID, its first 8 characters, or an address. Its data is re-replicated from the "
     "remaining replicas while reads and writes continue. For a live node, use decommission. The "
     "command removes one node at a time and waits for each; if you interrupt it, the removal in "
     "progress continues.",
     "trifecta cluster remove 46a7c62a\n"
     "trifecta cluster remove 10.0.0.5:8000 10.0.0.6:8000",
     1, kManyArguments, ArgumentKind::kNode, kChangeOptions, RunClusterRemove},
    {"cluster replace", "DEAD", "replace a dead node with a new one",
     "DEAD is a node ID, its first 8 characters, or an address. Start the new node with an empty "
     "data directory; it takes over exactly the dead node's partitions. A new node at the dead "
     "node's address replaces it without this command.",
     "trifecta cluster replace 10.0.0.3:8000", 1, 1, ArgumentKind::kNode, kReplaceOptions,
     RunClusterReplace},
    {"cluster recover", "", "recover from the permanent loss of a majority",
     "The reachable nodes continue with the data they have, and all other nodes are evicted. Data "
     "held only by evicted nodes is lost; the command shows the possible loss and asks for "
     "confirmation. It is refused if any of those nodes is still reachable, or if 'cluster remove' "
     "would lose nothing.",
     "trifecta cluster recover --dry-run\n"
     "trifecta cluster recover",
     0, 0, ArgumentKind::kNone, kRecoverOptions, RunClusterRecover},
    {"cluster resume-expiry",
     "",
     "confirm the time after a large step forward",
     "After a large step of the time, or a stop of over ten days, nodes delete no expired entries "
     "for a day. If the clocks are right, this command ends the wait.",
     "trifecta cluster resume-expiry",
     0,
     0,
     ArgumentKind::kNone,
     {},
     RunClusterResumeExpiry},
    {"cluster set",
     "KEY VALUE",
     "change a cluster-wide setting",
     "KEY is replication_factor (replicas per word), read_quorum or write_quorum (a number or "
     "'majority'), lexicon (the characters allowed in new words; '' allows all), or "
     "tombstone_grace. Reads and writes continue. The command waits while nodes are joining or "
     "leaving. Replicas are added or dropped in the background; cluster-status shows the progress.",
     "trifecta cluster set write_quorum 3\n"
     "trifecta cluster set replication_factor 5",
     2,
     2,
     ArgumentKind::kSetting,
     {},
     RunClusterSet},
    {"cluster repair", "[PREFIX]", "compare all replicas and repair differences",
     "Background anti-entropy does this gradually. The command runs a full repair now, one node at "
     "a time, for all words or those that start with PREFIX. The exit status is 6 if some replicas "
     "could not be compared.",
     "trifecta cluster repair\n"
     "trifecta cluster repair tri",
     0, 1, ArgumentKind::kWord, kRepairOptions, RunClusterRepair},
    {"cluster drain", "[NODE]", "prepare a node for shutdown",
     "NODE is a node ID, its first 8 characters, or an address; the default is the contacted node. "
     "The node rejects new requests, finishes those in progress, and writes a checkpoint. It stays "
     "drained until it is stopped. If some words would become unavailable, the command asks for "
     "confirmation. It waits for the drain, which continues if you interrupt the command.",
     "trifecta cluster drain 10.0.0.2:8000", 0, 1, ArgumentKind::kNode, kDrainOptions,
     RunClusterDrain},
    {"status", "", "show details of the contacted node", "", "", 0, 0, ArgumentKind::kNone,
     kStatusOptions, RunStatus},
    {"health", "", "check node readiness and cluster health",
     "The exit status is 0 if the node is ready and the cluster is healthy, 1 if not, and 3 if no "
     "node can be reached.",
     "trifecta health -q && echo fine", 0, 0, ArgumentKind::kNone, kHealthOptions, RunHealth},
    {"ping", "", "measure the latency to the contacted node", "",
     "trifecta ping -c 100\n"
     "trifecta ping --wait 10s && trifecta load words.txt",
     0, 0, ArgumentKind::kNone, kPingOptions, RunPing},
    {"key", "", "print a search key for a web page",
     "A search key allows only searches of the collections that -C lists, separated by commas, and "
     "clicks if they count them. With --key-file, it is signed with a secret from the nodes' "
     "search_key_file, without contacting a node. Otherwise a node signs it, for one collection "
     "that the token may write to.",
     "trifecta -C products key --expires 1h\n"
     "trifecta key --key-file /etc/trifecta/search-secret --expires 1h",
     0, 0, ArgumentKind::kNone, kKeyOptions, RunKey, true},
    {"check", "DIR", "verify a data directory offline (read-only)",
     "Reads every file in the data directory of a stopped node, and prints each fault with its "
     "file and offset. The exit status is 1 if there is a fault. --words prints the readable words "
     "instead, with faults on standard error, and --ndjson also values, blocks and items. "
     "Both list the default collection, or the one of -C: to salvage a directory with which the "
     "node cannot start, repeat --ndjson for each collection.",
     "trifecta check /var/lib/trifecta\n"
     "trifecta check --ndjson /var/lib/trifecta.bad | trifecta load -",
     1, 1, ArgumentKind::kFile, kCheckOptions, RunCheck, true},
    {"completion",
     "bash|zsh|fish",
     "print the completion script for a shell",
     "",
     "source <(trifecta completion bash)",
     1,
     kManyArguments,
     ArgumentKind::kShell,
     {},
     RunCompletion,
     true},
    {"version", "", "print the version", "", "", 0, 0, ArgumentKind::kNone, {}, RunVersion, true},
    {"help",
     "[COMMAND]",
     "print general help, or help for a command",
     "",
     "trifecta help load",
     0,
     2,
     ArgumentKind::kCommand,
     {},
     RunHelp,
     true},
};

}  // namespace

std::string_view OptionSpec::key() const {
  const std::string_view last = names.substr(names.rfind(',') + 1);
  return last.substr(last.find_first_not_of('-'));
}

std::span<const OptionSpec> GlobalOptions() { return kGlobalOptions; }
std::span<const CommandSpec> Commands() { return kCommands; }

bool TakesCollection(const CommandSpec& command) {
  constexpr std::string_view kNames[] = {
      "add",    "increment",      "del",      "get",          "block",  "unblock",
      "search", "count",          "load",     "dump",         "backup", "restore",
      "key",    "check",          "synonyms", "pins",         "misses", "update",
      "tags",   "cluster owners", "suggest",  "blocked-terms"};
  return std::ranges::find(kNames, command.name) != std::end(kNames);
}

const CommandSpec* FindCommand(std::string_view name) {
  const auto found = std::find_if(std::begin(kCommands), std::end(kCommands),
                                  [&](const CommandSpec& command) { return command.name == name; });
  return found == std::end(kCommands) ? nullptr : found;
}

std::vector<std::string_view> CommandNames(std::string_view group) {
  std::vector<std::string_view> names;
  for (const CommandSpec& command : kCommands) {
    const size_t space = command.name.find(' ');
    const std::string_view first = command.name.substr(0, space);
    const std::string_view name = group.empty() ? first
                                  : first == group && space != std::string_view::npos
                                      ? command.name.substr(space + 1)
                                      : std::string_view();
    const bool known = std::find(names.begin(), names.end(), name) != names.end();
    if (!name.empty() && !known) names.push_back(name);
  }
  return names;
}

std::vector<std::string_view> OptionNames(const CommandSpec* command) {
  std::vector<std::string_view> all;
  const auto add = [&all](std::span<const OptionSpec> options) {
    for (const OptionSpec& option : options) {
      for (std::string_view name : SplitNames(option.names)) all.push_back(name);
    }
  };
  if (command != nullptr) add(command->options);
  add(kGlobalOptions);
  return all;
}

std::vector<std::string_view> SplitNames(std::string_view names) {
  std::vector<std::string_view> split;
  for (size_t begin = 0; begin <= names.size();) {
    const size_t comma = std::min(names.find(',', begin), names.size());
    split.push_back(names.substr(begin, comma - begin));
    begin = comma + 1;
  }
  return split;
}

}  // namespace trifecta::cmd
