// The files of daemon/console/page, which the build puts into the program (daemon/CMakeLists.txt).
#pragma once

#include <string_view>

namespace trifecta::daemon {

extern const std::string_view kStatusPageHtml;  // with {{names}} where status_page.cc puts values
extern const std::string_view kStatusPageStyle;
extern const std::string_view kStatusPageScript;  // all modules as one
extern const std::string_view kCollectionPageHtml;
extern const std::string_view kConsoleManual;
extern const std::string_view kSearchComponentScript;
extern const std::string_view kSearchComponentTypes;

}  // namespace trifecta::daemon
