---
- name: Deploy flip
  hosts: flip
  become: true
  gather_facts: false
  roles:
    - role: flip
