// Prints the results of `tributary feature` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/feature_verbs.h"

namespace tributary::cli {

void print_feature_list(Output& out, const std::vector<ListedFeature>& features, const FeatureListOptions&);
void print_feature_change(Output& out, const FeatureChange& change, const FeatureChangeOptions&);

}  // namespace tributary::cli
