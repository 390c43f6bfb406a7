import { withQuery } from "../api/client";
import { useResource } from "../api/resource";
import { SubjectPage } from "../api/schema";
import { UNKNOWN } from "../text/format";

const TYPES: Record<string, string> = { AVRO: "Avro", PROTOBUF: "Protobuf", JSON: "JSON Schema" };

export const typeName = (type: string | null) => (type === null ? UNKNOWN : (TYPES[type] ?? type));

export const useSubjectsLike = (q: string) => useResource<SubjectPage>(withQuery("v1/subjects", { q }), 30_000).data;
