---
- name: Create the directory for the start order
  ansible.builtin.file:
    path: "{{ flip_order_file | dirname }}"
    state: directory
    mode: "0755"
  when: flip_after_units | length > 0

- name: Start flip after the service
  ansible.builtin.copy:
    content: |
      # At a shutdown, flip hands its addresses over while these units still run.
      [Unit]
      After={{ flip_after_units | join(' ') }}
    dest: "{{ flip_order_file }}"
    mode: "0644"
  register: flip_order_written
  when: flip_after_units | length > 0

- name: Remove a former start order
  ansible.builtin.file:
    path: "{{ flip_order_file }}"
    state: absent
  register: flip_order_removed
  when: flip_after == []

- name: Have systemd read the start order
  ansible.builtin.systemd:
    daemon_reload: true
  when: flip_order_written is changed or flip_order_removed is changed

- name: Switch the reboot timer on or off
  ansible.builtin.systemd:
    name: flip-reboot.timer
    enabled: "{{ flip_reboot_timer | bool }}"
    state: "{{ 'started' if flip_reboot_timer | bool else 'stopped' }}"
  when: flip_reboot_timer is not none and (flip_was_installed or not ansible_check_mode)
