# Removes the broker, its configuration and its secrets. The data stays, unless the pillar tributary:delete_data is true.
{%- if salt['pkg.version']('tributary') %}
tributary-released:
  pkg.unheld:
    - name: tributary
    - require_in: [pkg: tributary-removed]
{%- endif %}

tributary-stopped:
  service.dead:
    - name: tributaryd

tributary-removed:
  pkg.{{ 'purged' if salt['pillar.get']('tributary:delete_data') is sameas true else 'removed' }}:
    - name: tributary
    - require: [tributary-stopped]

tributary-files-removed:
  file.absent:
    - names:
        - /etc/apt/sources.list.d/tributary.list
        - /etc/systemd/system/tributaryd.service.d/salt.conf
        - /etc/systemd/system/tributaryd.service.d/salt-first.conf
        - /etc/tributary/salt
    - require: [pkg: tributary-removed]
