# Writes the modules' sources as of the last stage to BOOK_CLEAN, and finds each one's dependencies.
#
# CMake removes the stage guards itself, so that a project that embeds ours needs neither Python nor
# unifdef. At the last stage that is easy, because every guard is true. A test compares the result
# with the stage's tree.
set(BOOK_CLEAN ${PROJECT_BINARY_DIR}/clean)

file(READ ${PROJECT_SOURCE_DIR}/chapters/story.toml story)
string(REGEX MATCHALL "\nretired = .[^]]*." retired "${story}")
string(REGEX MATCHALL "(code|diagrams)/[^\"]+" BOOK_ABSENT "${retired}")

function(cut_guards out text)
  string(ASCII 1 else)
  string(ASCII 2 endif)
  string(PREPEND text "\n")  # so that a guard on the first line matches too
  string(REGEX REPLACE "\n#else[^\n]*" "${else}" text "${text}")
  string(REGEX REPLACE "\n#endif[^\n]*" "${endif}" text "${text}")
  string(REGEX REPLACE "${else}[^${endif}]*" "" text "${text}")
  string(REPLACE "${endif}" "" text "${text}")
  string(REGEX REPLACE "\n#if STAGE[^\n]*" "" text "${text}")
  string(SUBSTRING "${text}" 1 -1 text)
  set(${out} "${text}" PARENT_SCOPE)
endfunction()

# Leaves an unchanged file untouched, so that the build does not compile it again.
function(write_if_different path text)
  if(EXISTS ${path})
    file(READ ${path} before)
    if(before STREQUAL text)
      return()
    endif()
  endif()
  file(WRITE ${path} "${text}")
endfunction()

# Sets `out` to the modules whose headers `text` includes.
function(modules_included out text)
  string(REGEX MATCHALL "#include \"[a-z]+/" included "${text}")
  list(TRANSFORM included REPLACE "#include \"([a-z]+)/" "\\1")
  list(REMOVE_DUPLICATES included)
  set(${out} ${included} PARENT_SCOPE)
endfunction()

# Sets ROOM_headers, ROOM_sources and ROOM_uses.
function(cut_room room)
  files_of(files code/${room}/*.?pp)
  list(FILTER files EXCLUDE REGEX "_(test|fuzz)\\..pp$")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${files})
  foreach(list headers sources uses)
    set(${list} "")
  endforeach()
  foreach(file IN LISTS files)
    file(RELATIVE_PATH name ${PROJECT_SOURCE_DIR}/code ${file})
    file(READ ${file} text)
    cut_guards(text "${text}")
    write_if_different(${BOOK_CLEAN}/${name} "${text}")
    if(name MATCHES "_main\\.cpp$")
      continue()
    elseif(name MATCHES "\\.hpp$")
      list(APPEND headers ${name})
    else()
      list(APPEND sources ${name})
    endif()
    modules_included(included "${text}")
    list(APPEND uses ${included})
  endforeach()
  list(REMOVE_DUPLICATES uses)
  list(REMOVE_ITEM uses ${room})
  foreach(list headers sources uses)
    set(${room}_${list} ${${list}} PARENT_SCOPE)
  endforeach()
endfunction()

foreach(room IN LISTS rooms)
  cut_room(${room})
endforeach()
cut_room(programs)

# An earlier configuration may have left copies of files that have since been moved or deleted.
file(GLOB_RECURSE copies RELATIVE ${BOOK_CLEAN} "${BOOK_CLEAN}/*.?pp")
foreach(name IN LISTS copies)
  if(NOT EXISTS ${PROJECT_SOURCE_DIR}/code/${name})
    file(REMOVE ${BOOK_CLEAN}/${name})
  endif()
endforeach()
