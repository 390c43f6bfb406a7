target_compile_definitions(tributary_http PRIVATE TRIBUTARY_VERSION="${PROJECT_VERSION}")
