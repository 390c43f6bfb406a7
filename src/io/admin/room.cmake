target_compile_definitions(tributary_admin PRIVATE TRIBUTARY_VERSION="${PROJECT_VERSION}")
