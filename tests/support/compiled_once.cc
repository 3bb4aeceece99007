#include "tests/support/compiled_once.h"

template class std::basic_string<char>;
template class std::basic_string_view<char>;
template class std::vector<std::string>;
template class std::vector<std::string_view>;
template class std::vector<size_t>;
template class std::vector<std::pair<std::string, std::string>>;
template class std::map<std::string, std::string>;
template class std::set<std::string>;
