# The install rules and the CPack configuration. Headers and libraries get their own subfolder,
# because other packages also install a libraft.a.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)
set(here ${CMAKE_CURRENT_LIST_DIR})
set(name raft-step-by-step)
set(config ${CMAKE_INSTALL_LIBDIR}/cmake/raft_step_by_step)
set(BOOK_SITE ${PROJECT_SOURCE_DIR}/build/site CACHE PATH "the built book, which is installed too")

# Installs a module. Its target links the modules that it includes, and third-party libraries
# wherever the user has them.
function(install_room room)
  set(there ${${room}_uses})
  list(TRANSFORM there PREPEND raft_step_by_step::)
  list(TRANSFORM ${room}_links REPLACE "^.*/lib([^/.]+)[^/]*$" "\\1" OUTPUT_VARIABLE others)
  list(APPEND there ${others})
  if(NOT room IN_LIST pure_rooms)
    list(APPEND there Threads::Threads)
  endif()
  get_property(built TARGET ${room} PROPERTY INTERFACE_LINK_LIBRARIES)
  list(TRANSFORM built REPLACE ".+" "$<BUILD_INTERFACE:\\0>")
  list(TRANSFORM there REPLACE ".+" "$<INSTALL_INTERFACE:\\0>")
  set_property(TARGET ${room} PROPERTY INTERFACE_LINK_LIBRARIES ${built} ${there})
  target_compile_features(${room} INTERFACE cxx_std_23)
  install(TARGETS ${room} EXPORT targets ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR}/${name}
          INCLUDES DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/${name})
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # Another version of GCC would try to read these sections, and reject the library.
    set(folder "\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_LIBDIR}")
    if(IS_ABSOLUTE ${CMAKE_INSTALL_LIBDIR})
      set(folder ${CMAKE_INSTALL_LIBDIR})
    endif()
    install(CODE "execute_process(
      COMMAND \"${CMAKE_OBJCOPY}\" -R .gnu.lto_* -R .gnu.debuglto_*
              \"\$ENV{DESTDIR}${folder}/${name}/$<TARGET_FILE_NAME:${room}>\"
      COMMAND_ERROR_IS_FATAL ANY)")
  endif()
endfunction()

set(made ${PROJECT_BINARY_DIR}/package)

# Installs a program, and a manual page that is generated from `template` and its --help.
function(install_program program template)
  install(TARGETS ${program})
  if(NOT CMAKE_CROSSCOMPILING)  # generating the page runs the program
    add_custom_command(
      OUTPUT ${made}/${program}.1
      COMMAND ${CMAKE_COMMAND} -Dprogram=${program} -Dfile=$<TARGET_FILE:${program}>
              -Dversion=${BOOK_VERSION} -Dtemplate=${template} -Dout=${made}/${program}.1
              -P ${here}/manual.cmake
      DEPENDS ${program} ${here}/manual.cmake ${here}/${template} VERBATIM)
    add_custom_target(${program}_manual ALL DEPENDS ${made}/${program}.1)
    install(FILES ${made}/${program}.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
  endif()
endfunction()

foreach(room IN LISTS rooms)
  install_room(${room})
endforeach()
foreach(header IN LISTS BOOK_PUBLIC_HEADERS)
  get_filename_component(folder ${header} DIRECTORY)
  install(FILES ${BOOK_PUBLIC}/${header} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/${name}/${folder})
endforeach()
foreach(program IN LISTS BOOK_PROGRAMS)
  if(TARGET ${program})
    install_program(${program} manual.1.in)
    configure_file(${here}/member.service.in ${made}/${program}.service @ONLY)
    install(FILES ${made}/${program}.service DESTINATION lib/systemd/system)
  endif()
endforeach()
if(TARGET raftcheck)
  install_program(raftcheck raftcheck.1.in)
endif()

install(EXPORT targets NAMESPACE raft_step_by_step:: DESTINATION ${config})
set(version ${PROJECT_BINARY_DIR}/package/raft_step_by_step-config-version.cmake)
write_basic_package_version_file(${version} VERSION ${BOOK_VERSION} COMPATIBILITY SameMajorVersion)
configure_file(${here}/raft_step_by_step-config.cmake ${made} @ONLY)
install(FILES ${made}/raft_step_by_step-config.cmake ${version} ${here}/require_gcc.cmake
              ${BOOK_TOOLCHAIN}
        DESTINATION ${config})

install(FILES ${here}/README ${PROJECT_SOURCE_DIR}/LICENSE-TEXT
        DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/${name})
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/${name}
        RENAME copyright)
# Not below doc/, which containers and minimal systems omit.
install(DIRECTORY ${BOOK_SITE}/ DESTINATION ${CMAKE_INSTALL_DATADIR}/${name}/book OPTIONAL)
if(NOT EXISTS ${BOOK_SITE}/index.html)
  message(STATUS "No book to install yet: ./book read --no-serve builds it")
endif()

install(CODE [[
if("$<CONFIG>" MATCHES "^(Debug)?$")
  message(WARNING "The installed programs and libraries are not optimised. For an optimised build, "
                  "configure with -DCMAKE_BUILD_TYPE=Release -DBUILD_TESTING=OFF.")
endif()]] ALL_COMPONENTS)

set(CPACK_GENERATOR DEB TGZ)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_PACKAGE_NAME ${name})
set(CPACK_PACKAGE_VERSION ${BOOK_VERSION})
set(CPACK_PACKAGE_FILE_NAME ${name}-${BOOK_VERSION}-${CMAKE_SYSTEM_PROCESSOR})
set(CPACK_PACKAGE_CONTACT "The authors of Raft, Step by Step")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "etcd's consensus engine, rebuilt and explained in C++")
set(CPACK_PACKAGE_DESCRIPTION
    "The book, the libraries that it builds, three members of clusters (raftkv,\nraftwitness and raftetcd), and raftcheck, which tests a Raft of your own.")
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "etcd-client, www-browser")
list(TRANSFORM BOOK_PROGRAMS APPEND .service OUTPUT_VARIABLE units)
list(JOIN units " " units)
foreach(script IN ITEMS postinst prerm postrm)
  configure_file(${here}/maintainer-script.in ${PROJECT_BINARY_DIR}/package/${script} @ONLY)
  list(APPEND CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${PROJECT_BINARY_DIR}/package/${script})
endforeach()
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
include(CPack)
