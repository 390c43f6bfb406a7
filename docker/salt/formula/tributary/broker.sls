# The package, the configuration and the service. Apply `tributary` or `tributary.upgrade`, which include this.
{%- set version = salt['pillar.get']('tributary:version') | string %}
{%- set apt_source = salt['pillar.get']('tributary:apt_source') %}
include:
  - tributary.described

# Without this the package would start a cluster of one node.
tributary-waits-for-its-configuration:
  file.managed:
    - name: /etc/systemd/system/tributaryd.service.d/salt-first.conf
    - makedirs: true
    - contents: ['[Unit]', ConditionPathExists=/etc/systemd/system/tributaryd.service.d/salt.conf]
    - require: [tributary-described]

{%- if apt_source %}

tributary-apt-source:
  file.managed:
    - name: /etc/apt/sources.list.d/tributary.list
    - contents_pillar: tributary:apt_source
    - require: [tributary-described]
    - require_in: [pkg: tributary-package]
{%- endif %}

{%- set installed = salt['pkg.version']('tributary') %}
{%- set is_current = version in (installed, installed.rpartition('-')[0]) %}
{%- if not is_current %}

# A new package restarts the broker.
tributary-can-stop:
  tributary.can_stop:
    - require: [tributary-described]
    - require_in: [pkg: tributary-package]
{%- endif %}

# It is held, so that `apt upgrade` does not restart all brokers at once.
tributary-package:
  pkg.installed:
    - name: tributary
    - version: {{ (installed if is_current else version if '-' in version else version ~ '-*') | json }}
    - refresh: {{ not is_current }}
    - hold: true
    - update_holds: true
    - require: [tributary-waits-for-its-configuration]

tributary-service:
  tributary.running:
    - require: [tributary-package]

tributary-starts-at-boot:
  service.enabled:
    - name: tributaryd
    - require: [tributary-service]
