# salt-run state.orchestrate tributary.orchestrate
# Brings all clusters to what the pillar says, one after another, and stops at the first failure.
{%- set given = pillar.get('tributary', {}) %}
{%- set known = given.get('clusters', []) %}
{%- set clusters = known | selectattr('name', 'eq', given.only) | list if 'only' in given else known %}

{%- macro step(title, function, hosts) %}
{{ title | json }}:
  salt.{{ function }}:
    - tgt: {{ hosts | json }}
    - tgt_type: list
    - expect_minions: true
    - failhard: true
    - timeout: 30
{%- endmacro %}

{%- macro apply(title, sls, hosts) %}
{{ step(title, 'state', hosts) }}
    - sls: {{ sls }}
    - queue: true
{%- if 'wait_seconds' in given %}
    - pillar: {{ {'tributary': {'wait_seconds': given.wait_seconds} } | json }}
{%- endif %}
{%- endmacro %}

{%- if clusters %}
{%- set all_hosts = clusters | sum(attribute='hosts', start=[]) %}
{{ step('send the formula to all machines', 'function', all_hosts) }}
    - name: saltutil.sync_all
{{ apply('check the pillar of all machines', 'tributary.described', all_hosts) }}
{%- else %}
no cluster is chosen:
  test.fail_without_changes:
    - comment: {{ ('the pillar tributary:clusters of the master has: ' ~ (known | join(', ', 'name') or 'nothing')) | json }}
{%- endif %}

{%- for cluster in clusters %}
{{ apply('start the brokers of ' ~ cluster.name ~ ' that are down', 'tributary', cluster.hosts) }}
{%- for host in cluster.hosts %}
{{ apply('upgrade ' ~ host, 'tributary.upgrade', [host]) }}
{%- endfor %}
{%- endfor %}
