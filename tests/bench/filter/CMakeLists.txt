# filter_cost: CPU time of a filter on Avro, beside the same filter on JSON.
add_executable(filter_cost main.cc)
target_link_libraries(filter_cost PRIVATE tributary_link)
tributary_precompiled(filter_cost)
