set(schema "${PROJECT_SOURCE_DIR}/../../examples/exchange/src/main/resources/sbe/exchange.xml")
synod_add_codecs(exchange-c-codecs SCHEMA "${schema}" LANGUAGE C NAMESPACE exchange)
synod_add_codecs(exchange-cpp-codecs SCHEMA "${schema}" LANGUAGE CPP NAMESPACE exchange)

add_executable(trade-c trade.c)
target_link_libraries(trade-c PRIVATE Synod::synod exchange-c-codecs)

add_executable(trade-cpp trade.cpp)
target_link_libraries(trade-cpp PRIVATE Synod::synod exchange-cpp-codecs)
