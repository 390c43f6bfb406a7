# inflate_cost: the baseline of the rows with compressed records.
add_executable(inflate_cost main.cc)
target_link_libraries(inflate_cost PRIVATE tributary_wire)
tributary_precompiled(inflate_cost)
