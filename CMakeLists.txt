cmake_minimum_required(VERSION 4.4)
if(NOT CMAKE_CXX_COMPILER AND NOT DEFINED ENV{CXX})
  execute_process(COMMAND ${CMAKE_SOURCE_DIR}/cmake/find-compiler OUTPUT_VARIABLE found OUTPUT_STRIP_TRAILING_WHITESPACE)
  if(found)
    set(CMAKE_CXX_COMPILER ${found} CACHE FILEPATH "")
  endif()
endif()
project(tributary VERSION 0.3.0 LANGUAGES CXX)
if(NOT "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^(GNU (1[6-9]|[2-9][0-9])|Clang (2[2-9]|[3-9][0-9]))[.]")
  message(FATAL_ERROR "${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}. GCC 16 or Clang 22 is needed.")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "" FORCE)
endif()
option(TRIBUTARY_QUICK_BUILD "compile sooner: optimize only the busiest code fully, and do not harden the programs" OFF)
set(TRIBUTARY_PROFILE "" CACHE STRING "generate | the file of a profile to optimize with | empty")
set(TRIBUTARY_SANITIZE "" CACHE STRING "address,undefined | thread | empty")
option(TRIBUTARY_COVERAGE "count the lines of broker and ops that daemon_sim reaches" OFF)
# Another compiler or library may warn about more, and that must not stop a user's build.
option(TRIBUTARY_WERROR "treat warnings as errors, and check format strings while compiling" $ENV{CI})
option(BUILD_TESTING "build the tests, which need GoogleTest and GoogleMock" ON)
option(TRIBUTARY_FUZZ "build the libFuzzer targets" OFF)

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
include(TributaryToolchain)
include(TributaryRooms)
include(TributaryBuildVersion)

# The rooms, lowest first: each may link only what stands above it in this list. So it is with the FOLDERS of a room; the files of
# the room itself may include them all.
tributary_room(base LINKS tl_expected isal fmt::fmt re2 cctz curl)
tributary_room(crypto COLD LINKS tributary_base crypto)
tributary_room(wire ALONE refusal LINKS tributary_base isal lz4 zstd snappy z)
tributary_room(security LINKS tributary_wire)
tributary_room(config COLD ALONE daemon_arguments marathon settings_.* units LINKS tributary_security cctz yaml-cpp nlohmann_json::nlohmann_json)

tributary_room(core/reports COLD LINKS tributary_security nlohmann_json::nlohmann_json)
tributary_room(core/storage FOLDERS fs segment cleaner log ALONE posix_file_system LINKS tributary_wire)
tributary_room(core/quorum COLD LINKS tributary_storage)
tributary_room(core/replica LINKS tributary_storage)
tributary_room(core/telemetry COLD LINKS tributary_wire)
tributary_room(core/placement LINKS tributary_base)
tributary_room(core/control COLD FOLDERS image plans controller
               LINKS tributary_quorum tributary_config tributary_security tributary_crypto tributary_telemetry tributary_placement
                     nlohmann_json::nlohmann_json)
tributary_room(core/coordinator COLD LINKS tributary_wire rocksdb)
tributary_room(core/share LINKS tributary_coordinator)
tributary_room(core/group FOLDERS modern consumer streams share LINKS tributary_share)
tributary_room(core/txn LINKS tributary_coordinator)
tributary_room(core/formats LINKS tributary_wire simdjson nlohmann_json::nlohmann_json)
tributary_room(core/schema FOLDERS avro protobuf json store rest COLD_FOLDERS json rest TOGETHER protobuf/.*
               LINKS tributary_formats tributary_crypto protobuf)
tributary_room(core/link LINKS tributary_replica tributary_control tributary_reports tributary_schema simdjson nlohmann_json::nlohmann_json)
tributary_room(core/declared COLD LINKS tributary_link tributary_crypto)
tributary_room(core/archive COLD LINKS tributary_storage tributary_schema cctz nlohmann_json::nlohmann_json)
tributary_room(core/table LINKS tributary_archive tributary_reports)
tributary_room(core/erasure LINKS tributary_table tributary_link)

tributary_room(io/transport LINKS tributary_config tributary_security tributary_crypto ssl)
tributary_room(io/http COLD LINKS tributary_base curl nlohmann_json::nlohmann_json)
tributary_room(io/admin COLD ALONE http_server LINKS tributary_transport tributary_http tributary_asio prometheus-cpp-core)
tributary_room(io/sasl COLD LINKS tributary_config tributary_security tributary_crypto tributary_http gssapi_krb5 krb5)
tributary_room(io/client LINKS tributary_transport tributary_sasl)
tributary_room(io/registry COLD ALONE remote_schemas through_brokers LINKS tributary_client tributary_schema)
tributary_room(io/net LINKS tributary_storage tributary_client tributary_asio spdlog::spdlog resolv)

tributary_room(stores/cloud COLD LINKS tributary_http tributary_crypto nlohmann_json::nlohmann_json spdlog::spdlog)
tributary_room(stores/s3 COLD LINKS tributary_cloud pugixml)
tributary_room(stores/azure COLD LINKS tributary_cloud pugixml)
tributary_room(stores/gcs COLD LINKS tributary_s3)
tributary_room(stores/hdfs COLD LINKS tributary_http nlohmann_json::nlohmann_json)
tributary_room(stores COLD LINKS tributary_table tributary_config tributary_s3 tributary_azure tributary_gcs tributary_hdfs spdlog::spdlog)

tributary_room(broker FOLDERS shard security cluster health controller partitions coordinators share_state groups transactions
                              replication activity telemetry schemas links archive tables erasures shares declarations api
               LINKS tributary_control tributary_group tributary_txn tributary_replica tributary_link tributary_erasure tributary_admin
                     tributary_net tributary_declared tributary_reports tributary_registry
               TOGETHER api/fetch.* api/group.* api/list.* api/offset.* api/share.*
               COLD_FOLDERS archive cluster controller declarations erasures health partitions links security tables telemetry)

tributary_room(operator/platform COLD LINKS tributary_link tributary_transport nlohmann_json::nlohmann_json)
tributary_room(operator/ops COLD FOLDERS common cluster moves access transactions topics groups records schemas links platform archive activity
               LINKS tributary_archive tributary_client tributary_declared tributary_platform tributary_reports tributary_registry
                     nlohmann_json::nlohmann_json)
tributary_room(operator/audit COLD LINKS tributary_ops)
tributary_room(operator/web COLD LINKS tributary_ops tributary_admin)
tributary_room(operator/cli COLD FOLDERS common cluster topics access links archive groups platform records schemas
               TOGETHER .*_commands completion man_page program run
               LINKS tributary_ops tributary_audit tributary_platform tributary_build_version rdkafka)

tributary_program(tributaryd main LINKS tributary_broker tributary_stores tributary_web tributary_config tributary_build_version
                                        nlohmann_json::nlohmann_json)
target_compile_definitions(tributaryd PRIVATE TRIBUTARY_VERSION="${PROJECT_VERSION}")
tributary_program(tributary operator/cli/main LINKS tributary_cli)

include(TributaryInstall)

if(BUILD_TESTING)
  enable_testing()
  add_subdirectory(tests)
endif()
