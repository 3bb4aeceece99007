// The one place that names the test framework's header: Catch2 2 and 3 differ only here.
#pragma once

#include "tests/support/compiled_once.h"

#define CATCH_CONFIG_EXTERNAL_INTERFACES  // for the listener that prints the table of faults

#if __has_include(<catch2/catch_all.hpp>)
#include <catch2/catch_all.hpp>
#else
#include <catch2/catch.hpp>
#endif

#if CATCH_VERSION_MAJOR >= 3
// Tests use the names of Catch2 2.
namespace Catch {
using TestEventListenerBase = EventListenerBase;
inline auto Contains(const std::string& text) { return Matchers::ContainsSubstring(text); }
}  // namespace Catch
#endif
