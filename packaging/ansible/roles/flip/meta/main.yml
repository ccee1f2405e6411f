---
galaxy_info:
  author: The flip authors
  description: Installs and configures flip, and upgrades one server at a time
  license: MIT
  min_ansible_version: "2.14"
