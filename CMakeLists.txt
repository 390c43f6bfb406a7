cmake_minimum_required(VERSION 3.25)
project(tributary VERSION 0.2.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "" FORCE)
endif()
set(TRIBUTARY_SANITIZE "" CACHE STRING "address,undefined | thread | empty")
option(TRIBUTARY_FUZZ "build the libFuzzer targets" OFF)

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
include(TributaryToolchain)
include(TributaryRooms)

# The rooms, lowest first: each may link only what stands above it in this list.
tributary_room(base LINKS tl_expected isal fmt::fmt re2)
tributary_room(wire LINKS tributary_base lz4 zstd snappy z)
tributary_room(security LINKS tributary_wire)
tributary_room(config COLD ALONE marathon settings_.* units LINKS tributary_security yaml-cpp nlohmann_json::nlohmann_json)
tributary_room(storage LINKS tributary_wire)
tributary_room(quorum COLD LINKS tributary_storage)
tributary_room(replica LINKS tributary_storage)
tributary_room(control COLD LINKS tributary_quorum tributary_config tributary_security crypto nlohmann_json::nlohmann_json)
tributary_room(coordinator COLD LINKS tributary_wire rocksdb)
tributary_room(group FOLDERS modern consumer streams LINKS tributary_coordinator)
tributary_room(txn LINKS tributary_coordinator)
tributary_room(link LINKS tributary_replica tributary_control simdjson nlohmann_json::nlohmann_json)
tributary_room(formats COLD TOGETHER json_encoder parquet_schema row_format row_writer value_schema
               LINKS tributary_wire simdjson nlohmann_json::nlohmann_json)
tributary_room(archive COLD TOGETHER hourly_files LINKS tributary_storage tributary_formats cctz nlohmann_json::nlohmann_json)
tributary_room(transport LINKS tributary_config tributary_security ssl crypto)
tributary_room(admin COLD LINKS tributary_transport tributary_asio prometheus-cpp-core)
tributary_room(http COLD LINKS tributary_base curl)
tributary_room(cloud COLD LINKS tributary_http crypto nlohmann_json::nlohmann_json)
tributary_room(sasl COLD LINKS tributary_config tributary_security tributary_cloud gssapi_krb5 krb5)
tributary_room(client LINKS tributary_transport tributary_sasl)
tributary_room(declared COLD LINKS tributary_link tributary_sasl)
tributary_room(s3 COLD LINKS tributary_cloud pugixml)
tributary_room(azure COLD LINKS tributary_cloud pugixml)
tributary_room(gcs COLD LINKS tributary_s3)
tributary_room(hdfs COLD LINKS tributary_http nlohmann_json::nlohmann_json)
tributary_room(stores COLD LINKS tributary_archive tributary_config tributary_s3 tributary_azure tributary_gcs tributary_hdfs spdlog::spdlog)
tributary_room(platform COLD LINKS tributary_link tributary_transport tributary_cloud nlohmann_json::nlohmann_json)
tributary_room(cli COLD ALONE apply declared_.* TOGETHER .*_commands completion daemon_arguments man_page program run
               LINKS tributary_platform tributary_archive tributary_client tributary_declared rdkafka nlohmann_json::nlohmann_json)
tributary_room(net LINKS tributary_storage tributary_client tributary_asio spdlog::spdlog resolv)
# Its folders too, lowest first; what stands in the room itself may include them all.
tributary_room(broker FOLDERS shard security cluster controller partitions coordinators groups transactions replication links archive declarations api
               LINKS tributary_control tributary_group tributary_txn tributary_replica tributary_link tributary_archive tributary_admin tributary_net tributary_declared
               COLD_FOLDERS archive cluster controller declarations partitions links security)

tributary_program(tributaryd main LINKS tributary_broker tributary_stores tributary_cli tributary_config nlohmann_json::nlohmann_json)
target_compile_definitions(tributaryd PRIVATE TRIBUTARY_VERSION="${PROJECT_VERSION}")
tributary_program(tributary cli/main LINKS tributary_cli)

include(TributaryInstall)

enable_testing()
add_subdirectory(tests)
