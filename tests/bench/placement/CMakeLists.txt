# plan_cost: the time that the planner takes to balance a cluster that has grown to 24 brokers.
add_executable(plan_cost main.cc)
target_link_libraries(plan_cost PRIVATE tributary_placement)
target_include_directories(plan_cost PRIVATE ${CMAKE_SOURCE_DIR}/tests)
tributary_precompiled(plan_cost)
