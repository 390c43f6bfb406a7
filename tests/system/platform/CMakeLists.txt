# The load of `make demo NAME=platform`.
add_executable(platform_bids bids.cc)
target_link_libraries(platform_bids PRIVATE tributary_base rdkafka++ nlohmann_json::nlohmann_json)
tributary_precompiled(platform_bids)
