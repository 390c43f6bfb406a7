tributary-described:
  tributary.described
