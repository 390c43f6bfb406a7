/** The hint for a target topic that the console has taken from dead-letter records. */
export const FORGEABLE_ORIGIN = "Check this topic. It comes from a record header, which any producer can forge.";
