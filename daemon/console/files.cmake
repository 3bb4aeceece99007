# The console and the elements are written as files that an editor knows, and become a part of the
# program. The directory npm gets the files of the elements' package.
set(console ${CMAKE_CURRENT_LIST_DIR})

# Sets the variable that has the name of each file to its text.
macro(read_files directory)
  foreach(file ${ARGN})
    file(READ ${directory}/${file} ${file})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${directory}/${file})
  endforeach()
endmacro()

# Joins modules into one script, without their imports and most comments. So each must follow those
# that it imports.
function(join_modules script directory)
  read_files(${directory} ${ARGN})
  foreach(file ${ARGN})
    string(REGEX REPLACE "\nimport [^;]*;" "" module "${${file}}")
    string(REPLACE "\nexport " "\n" module "${module}")
    string(REGEX REPLACE "\n *(//[^\n]*|/\\*\\*([^*]|\\*[^/])*\\*/)" "\n" module "\n${module}")
    string(REGEX REPLACE "\n\n+" "\n" module "${module}")
    string(APPEND joined "${module}")
  endforeach()
  set(${script} "${joined}" PARENT_SCOPE)
endfunction()

join_modules(elements_script ${console}/elements item_parts.js style.js collection.js popup.js
             search.js ranges.js filters.js results.js)
foreach(file trifecta-search.js package.json)
  configure_file(${console}/elements/${file}.in npm/${file} @ONLY)
endforeach()
foreach(file ${console}/elements/trifecta-search.d.ts ${console}/elements/react.d.ts
             ${PROJECT_SOURCE_DIR}/LICENSE)
  configure_file(${file} npm/ COPYONLY)
endforeach()
configure_file(${PROJECT_SOURCE_DIR}/docs/web/search-box.md npm/README.md COPYONLY)
file(READ ${CMAKE_CURRENT_BINARY_DIR}/npm/trifecta-search.js trifecta-search.js)

join_modules(page_script ${console}/page dom.js api.js views.js pager.js draft.js draft_controls.js
             synonyms.js suggestions.js pins.js blocks.js queries.js options_panel.js fields.js
             record.js look.js explanation.js results_view.js findings.js fields_editor.js
             load_plan.js upload.js import_roles.js import_panel.js items_panel.js words_panel.js
             drop_form.js columns_panel.js site_panel.js collection_page.js cluster.js search_box.js)
read_files(${console}/page status_page.html search_view.html data_view.html tuning_view.html
           install_view.html status_page.css collection_page.css search_view.css setup.css)
read_files(${console}/elements trifecta-search.d.ts)
read_files(${PROJECT_SOURCE_DIR}/docs/web console.md)
configure_file(${console}/page/files.cc.in status_page_files.cc @ONLY)
