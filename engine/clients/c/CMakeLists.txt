cmake_minimum_required(VERSION 3.21)
project(Synod VERSION 0.2.0 LANGUAGES C)

option(BUILD_SHARED_LIBS "Build a shared library" OFF)
option(SYNOD_TLS "Support TLS, with OpenSSL 3" ON)
option(SYNOD_TESTS "Build the adapter and the tests" ${PROJECT_IS_TOP_LEVEL})
option(SYNOD_EXAMPLES "Build the examples" ${PROJECT_IS_TOP_LEVEL})
option(SYNOD_FUZZ "Build the fuzzer, which needs Clang" OFF)

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
endif()
set(CMAKE_C_STANDARD 11)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_CXX_STANDARD 17)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}")
add_compile_options(-Wall -Wextra -Wpedantic -Wshadow)
add_compile_definitions($<$<COMPILE_LANGUAGE:C>:_POSIX_C_SOURCE=200809L>)

# The source release includes its codecs.
if(IS_DIRECTORY "${PROJECT_SOURCE_DIR}/codecs")
  set(SYNOD_CODECS_DIR "${PROJECT_SOURCE_DIR}/codecs" CACHE PATH "The codecs of the source release")
endif()

include(CMakePackageConfigHelpers)
include(GNUInstallDirs)
include(cmake/SynodCodecs.cmake)

set(schemas "${PROJECT_SOURCE_DIR}/../../../codec/src/main/resources/sbe")
synod_add_codecs(synod-session-codecs SCHEMA "${schemas}/client.xml" LANGUAGE C NAMESPACE session)
synod_add_codecs(synod-feed-codecs SCHEMA "${schemas}/feed.xml" LANGUAGE C NAMESPACE feed)

set(sources base client cluster conn feed link links parse probe queue requests session socket turn)
list(TRANSFORM sources REPLACE ".+" "${PROJECT_SOURCE_DIR}/src/\\0.c")

add_library(synod ${sources})
add_library(Synod::synod ALIAS synod)
target_include_directories(synod PUBLIC "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>")
target_link_libraries(synod PRIVATE "$<BUILD_INTERFACE:synod-session-codecs>"
                                    "$<BUILD_INTERFACE:synod-feed-codecs>")
# Until 1.0, a minor release may change the layout of the public structures.
set_target_properties(synod PROPERTIES
  C_VISIBILITY_PRESET hidden
  POSITION_INDEPENDENT_CODE ON
  VERSION ${PROJECT_VERSION}
  SOVERSION ${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR})

set(SYNOD_LINKS_OPENSSL FALSE)
if(SYNOD_TLS)
  find_package(OpenSSL 3)
  if(NOT OpenSSL_FOUND)
    message(FATAL_ERROR "TLS needs OpenSSL 3. Install libssl-dev, or pass -DSYNOD_TLS=OFF.")
  endif()
  target_sources(synod PRIVATE src/tls_openssl.c)
  target_link_libraries(synod PRIVATE OpenSSL::SSL)
  if(NOT BUILD_SHARED_LIBS)
    set(SYNOD_LINKS_OPENSSL TRUE)
    set(SYNOD_PC_REQUIRES "libssl libcrypto")
  endif()
else()
  target_sources(synod PRIVATE src/tls_none.c)
endif()

set(package "${CMAKE_INSTALL_LIBDIR}/cmake/Synod")
file(RELATIVE_PATH SYNOD_PC_PREFIX "${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig" "${CMAKE_INSTALL_PREFIX}")
configure_file(cmake/synod.pc.in synod.pc @ONLY)
configure_file(cmake/SynodConfig.cmake.in SynodConfig.cmake @ONLY)
write_basic_package_version_file(SynodConfigVersion.cmake COMPATIBILITY SameMinorVersion)
install(TARGETS synod EXPORT SynodTargets INCLUDES DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}")
install(DIRECTORY include/ TYPE INCLUDE)
install(EXPORT SynodTargets NAMESPACE Synod:: DESTINATION "${package}")
install(FILES "${PROJECT_BINARY_DIR}/SynodConfig.cmake" "${PROJECT_BINARY_DIR}/SynodConfigVersion.cmake"
              cmake/SynodCodecs.cmake DESTINATION "${package}")
install(FILES "${PROJECT_BINARY_DIR}/synod.pc" DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig")

if(SYNOD_TESTS OR SYNOD_EXAMPLES)
  enable_language(CXX)
endif()
if(SYNOD_EXAMPLES)
  add_subdirectory(examples)
endif()
if(SYNOD_TESTS)
  enable_testing()
  add_subdirectory(test)
endif()
