# Installs and starts the broker, unless it is up. So this is safe on all machines at once; tributary.upgrade changes a running one.
include:
  - tributary.described
{%- if not salt['tributary.is_up']() %}
  - tributary.broker
{%- endif %}
