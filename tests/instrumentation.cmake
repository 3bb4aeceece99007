# Options of the product's libraries in sanitized builds.
if(TRIFECTA_FUZZ)
  foreach(library storage records net client replication upgrade daemon cmd)
    target_compile_options(trifecta_${library} PRIVATE -fsanitize=fuzzer-no-link)
    if(TRIFECTA_TESTS)
      # Tracing comparisons helps a long fuzz run, but slows every test down.
      target_compile_options(trifecta_${library} PRIVATE
                             -fno-sanitize-coverage=trace-cmp,indirect-calls,stack-depth)
    endif()
  endforeach()
endif()
if(TRIFECTA_SANITIZE)
  # The tests spend their time here. Elsewhere, optimizing can take longer than it saves.
  target_compile_options(trifecta_storage PRIVATE -O1)
endif()
