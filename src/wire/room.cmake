# The messages, generated from schema/ into ${CMAKE_BINARY_DIR}/generated and compiled in a few units.
set(wire_schema ${CMAKE_SOURCE_DIR}/src/wire/schema)
set(wire_generated ${CMAKE_BINARY_DIR}/generated/tributary/wire)
file(GLOB wire_schemas RELATIVE ${wire_schema} CONFIGURE_DEPENDS ${wire_schema}/*/*.schema)
file(GLOB wire_generator ${CMAKE_SOURCE_DIR}/src/wire/*.py)

set(wire_outputs ${wire_generated}/messages/all.h ${wire_generated}/testing/visit_fields.h
                 ${wire_generated}/api_versions_table.cc ${wire_generated}/names.cc)
set(wire_inputs ${wire_generator} ${CMAKE_SOURCE_DIR}/include/tributary/wire/api_key.h ${CMAKE_SOURCE_DIR}/include/tributary/wire/error_code.h)
foreach(schema ${wire_schemas})
  string(REPLACE ".schema" "" stem ${schema})
  list(APPEND wire_inputs ${wire_schema}/${schema})
  list(APPEND wire_outputs ${wire_generated}/${stem}.h ${wire_generated}/${stem}.cc)
  list(APPEND wire_messages ${wire_generated}/${stem}.cc)
endforeach()

add_custom_command(
  OUTPUT ${wire_outputs}
  COMMAND ${CMAKE_COMMAND} -E env PYTHONDONTWRITEBYTECODE=1 ${Python3_EXECUTABLE}
          ${CMAKE_SOURCE_DIR}/src/wire/generate.py ${wire_schema} ${wire_generated}
  DEPENDS ${wire_inputs}
  COMMENT "Generating wire messages"
  VERBATIM)

add_custom_target(tributary_messages DEPENDS ${wire_outputs})
add_dependencies(tributary_wire tributary_messages)
tributary_compile(tributary_wire ${wire_messages} ${wire_generated}/api_versions_table.cc)
tributary_compile(tributary_wire ${wire_generated}/names.cc)
target_include_directories(tributary_wire PUBLIC ${CMAKE_BINARY_DIR}/generated)
