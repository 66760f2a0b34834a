# Stops with one line if CMake is old or there is no compiler. It is read before
# cmake_minimum_required and project, whose own messages name no remedy. tools/toolchain.sh defines
# the versions. A message that starts with a space is not wrapped.
get_filename_component(BOOK_TOOLCHAIN ${CMAKE_CURRENT_LIST_DIR}/../toolchain.sh ABSOLUTE)
foreach(tool GCC CMAKE)
  file(STRINGS ${BOOK_TOOLCHAIN} BOOK_${tool}_VERSION REGEX "^${tool}=")
  string(REPLACE "${tool}=" "" BOOK_${tool}_VERSION ${BOOK_${tool}_VERSION})
endforeach()

if(CMAKE_VERSION VERSION_LESS BOOK_CMAKE_VERSION)
  message(FATAL_ERROR " CMake ${BOOK_CMAKE_VERSION} is needed, but ${CMAKE_COMMAND} is "
                      "${CMAKE_VERSION} — run: sudo sh ${BOOK_TOOLCHAIN} cmake")
endif()
if(NOT CMAKE_CXX_COMPILER AND NOT CMAKE_TOOLCHAIN_FILE AND NOT DEFINED ENV{CXX})
  find_program(any_compiler NAMES c++ g++ clang++ NO_CACHE NO_CMAKE_SYSTEM_PATH)
  if(NOT any_compiler)
    message(FATAL_ERROR " GCC ${BOOK_GCC_VERSION} is not installed — run: sudo sh ${BOOK_TOOLCHAIN} gcc")
  endif()
endif()
