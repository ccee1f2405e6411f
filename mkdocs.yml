# `mkdocs build --strict` writes the site to target/site, and `mkdocs serve` shows it. Debian: mkdocs, mkdocs-material.
site_name: flip
site_dir: target/site
use_directory_urls: false
hooks: [packaging/mkdocs_hooks.py]

theme:
  name: material
  font: false # The site loads nothing from other hosts.
  features: [navigation.tabs, navigation.sections]

markdown_extensions:
  - pymdownx.superfences
  - toc:
      permalink: true
      # The anchors of GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

# Paths begin at the root of the repository. The site is for operators, so it leaves docs/internals out.
nav:
  - Home: README.md
  - Contents: docs/README.md
  - Start:
      - Install: docs/start/install.md
      - Open the firewall: docs/start/firewall.md
      - Prepare servers for a guide: docs/start/prepare.md
  - Guides:
      - Put it to use:
          - HAProxy: docs/guides/haproxy.md
          - Keep connections: docs/guides/linger.md
          - PostgreSQL: docs/guides/postgresql.md
          - Kubernetes: docs/guides/kubernetes.md
          - A firewall pair: docs/guides/conntrackd.md
          - VRFs: docs/guides/vrf.md
          - BIRD: docs/guides/bird.md
          - A provider's API: docs/guides/provider.md
          - Many servers: docs/guides/racks.md
          - Run a service on one server: docs/guides/service.md
          - Your own scripts: docs/guides/scripts.md
          - Steps: docs/guides/steps.md
          - Health checks: docs/guides/health.md
          - Jobs and hooks: docs/guides/jobs.md
          - Elections: docs/guides/elections.md
      - Run it:
          - Two servers and a witness: docs/guides/witness.md
          - Arbiters: docs/guides/arbiters.md
          - Monitoring: docs/guides/monitoring.md
          - The web UI: docs/guides/page.md
          - Maintenance: docs/guides/maintenance.md
          - Changing a running cluster: docs/guides/changes.md
          - Deploy from git: docs/guides/deploy.md
          - Ansible: docs/guides/ansible.md
          - Rolling upgrade: docs/guides/upgrade.md
          - The systemd service: docs/guides/systemd.md
      - Switch to it:
          - From keepalived: docs/guides/importing.md
          - From vippy: docs/guides/vippy.md
          - From the npm module vip: docs/guides/vip.md
          - An address that is in use: docs/guides/address-in-use.md
  - On call:
      - Runbook: docs/on-call/runbook.md
      - Problems and alerts: docs/on-call/problems.md
      - Recovery: docs/on-call/recovery.md
      - Log lines and exit codes: docs/on-call/log.md
      - A server was compromised: docs/on-call/captured-server.md
  - Reference:
      - Configuration: docs/reference/configuration.md
      - Commands: docs/reference/commands.md
      - Metrics: docs/reference/metrics.md
      - Events and failovers: docs/reference/events.md
      - Compatibility: docs/reference/compatibility.md
      - The HTTP API: docs/reference/api.md
      - The election socket: docs/reference/elections.md
      - Java client: clients/java/README.md
      - Node client: clients/node/README.md
      - Witnesses: docs/reference/witness.md
      - Drivers: docs/reference/driver.md
      - The address watch: docs/reference/watch.md
      - Plugins: docs/reference/plugins.md
      - Examples: examples/README.md
      - Changelog: CHANGELOG.md
      - Glossary: docs/reference/glossary.md
  - Background:
      - How flip works: docs/background/how-flip-works.md
      - Threat model: docs/background/threat-model.md
      - Reporting a vulnerability: SECURITY.md
