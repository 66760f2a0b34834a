# Copies the headers that users get to BOOK_PUBLIC, and lists them in BOOK_PUBLIC_HEADERS: those of
# public_headers.txt, and every header that they include.
set(BOOK_PUBLIC ${PROJECT_BINARY_DIR}/include)
set(public_list ${CMAKE_CURRENT_LIST_DIR}/public_headers.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${public_list})

function(write_public_headers)
  file(STRINGS ${public_list} waiting REGEX "^[a-z]")
  set(written "")
  while(waiting)
    list(POP_FRONT waiting header)
    string(REGEX MATCH "^[a-z]+" module ${header})
    if(header IN_LIST written OR NOT module IN_LIST rooms)  # a module may lack its packages
      continue()
    elseif(NOT header IN_LIST ${module}_headers)
      message(FATAL_ERROR "the public header ${header} does not exist: "
                          "restore it, or correct tools/package/public_headers.txt")
    endif()
    file(READ ${BOOK_CLEAN}/${header} text)
    write_if_different(${BOOK_PUBLIC}/${header} "${text}")
    list(APPEND written ${header})
    string(REGEX MATCHALL "\n#include \"[^\"]+" included "${text}")
    list(TRANSFORM included REPLACE "\n#include \"" "")
    list(APPEND waiting ${included})
  endwhile()

  foreach(header IN LISTS BOOK_PUBLIC_HEADERS)  # of the previous run
    if(NOT header IN_LIST written)
      file(REMOVE ${BOOK_PUBLIC}/${header})
    endif()
  endforeach()
  set(BOOK_PUBLIC_HEADERS ${written} CACHE INTERNAL "")
endfunction()

write_public_headers()
