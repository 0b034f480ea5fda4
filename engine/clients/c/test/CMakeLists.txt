add_executable(synod-adapter adapter.c)
target_link_libraries(synod-adapter PRIVATE synod)

# The real library, without TLS, on the sockets, the clock and the resolver of fake.c.
add_library(synod-faked STATIC ${sources} ../src/tls_none.c fake.c)
target_include_directories(synod-faked PUBLIC ../include ../src)
target_link_libraries(synod-faked PRIVATE synod-session-codecs synod-feed-codecs)
# Low limits make the fuzzer fast, and let it fill the buffers.
target_compile_definitions(synod-faked PUBLIC MAX_NODES=4 MAX_FRAME_LENGTH=300 OUTPUT_BATCH_LENGTH=4200
                           BACKLOG_CAPACITY=1024)
target_compile_options(synod-faked PRIVATE -U_FORTIFY_SOURCE)
foreach(name socket setsockopt connect send recv close clock_gettime getaddrinfo freeaddrinfo
        malloc calloc realloc)
  target_compile_definitions(synod-faked PRIVATE ${name}=fake_${name})
endforeach()

foreach(file client_test.c parse_test.c turn_test.c cpp_test.cpp)
  get_filename_component(name ${file} NAME_WE)
  add_executable(${name} ${file})
  target_link_libraries(${name} PRIVATE synod-faked)
  add_test(NAME ${name} COMMAND ${name})
endforeach()

if(SYNOD_FUZZ)
  target_compile_options(synod-faked PRIVATE -fsanitize=fuzzer-no-link)
  add_executable(synod-fuzz fuzz.c)
  target_link_libraries(synod-fuzz PRIVATE synod-faked)
  target_link_options(synod-fuzz PRIVATE -fsanitize=fuzzer)
endif()

# These need a running node, and one needs glibc's own malloc, so only "check" builds them.
if(SYNOD_TLS)
  add_executable(synod-allocations EXCLUDE_FROM_ALL allocations.c)
  target_link_libraries(synod-allocations PRIVATE synod OpenSSL::Crypto)
  foreach(name renewal crowd rate)
    add_executable(synod-${name} EXCLUDE_FROM_ALL ${name}.c)
    target_link_libraries(synod-${name} PRIVATE synod)
  endforeach()
endif()
