target_compile_definitions(tributary_cli PRIVATE TRIBUTARY_VERSION="${PROJECT_VERSION}")
