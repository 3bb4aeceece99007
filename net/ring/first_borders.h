// Where the partitions of a new cluster begin, before it has a word: what people load first is then
// spread a little from its first second on. Partitions split and move later, by what they hold.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace trifecta::net {

// `count` places in ascending order, the first of them "": digits, upper and lower case letters and
// other scripts get parts as names and queries have them. `count` is 1 to kPartitionsMax.
std::vector<std::string> FirstBorders(unsigned count);
// False if FirstBorders gives `border` for no count. The ring does not record that count.
bool MayBeFirstBorder(std::string_view border);

}  // namespace trifecta::net
