// The templates that nearly all tests use. Tests are compiled without optimization, so each would
// have its own slow copy, and the linker would give that copy to the product's code too.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

extern template class std::basic_string<char>;
extern template class std::basic_string_view<char>;
extern template class std::vector<std::string>;
extern template class std::vector<std::string_view>;
extern template class std::vector<size_t>;
extern template class std::vector<std::pair<std::string, std::string>>;
extern template class std::map<std::string, std::string>;
extern template class std::set<std::string>;
