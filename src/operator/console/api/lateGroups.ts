// The requests for the groups that are furthest behind.
export const MOST_LATE_GROUPS = 5;

const inState = (state: string) =>
  `v1/groups?sort=lag_seconds&descending=true&limit=${MOST_LATE_GROUPS}&activity=true&state=${encodeURIComponent(state)}`;

export const LATE_WITH_MEMBERS = inState(
  "Stable,PreparingRebalance,CompletingRebalance,Assigning,Reconciling,NotReady",
);
export const LATE_WITHOUT_MEMBERS = inState("Empty");
