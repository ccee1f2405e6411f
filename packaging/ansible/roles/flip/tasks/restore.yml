---
- name: Put the former files back
  ansible.builtin.command: mv {{ item.backup_file }} {{ item.dest }}
  loop: "{{ flip_backups }}"
  loop_control:
    label: "{{ item.dest }}"
  changed_when: true

- name: Restart the failed server with them
  ansible.builtin.shell: systemctl restart flip && flip wait --ready --timeout {{ flip_ready_timeout }}
  changed_when: true
  when: flip_error and flip_restarted is defined

- name: Put the former file in force again
  ansible.builtin.command: flip apply --yes /etc/flip/flip.json
  changed_when: true
  when: flip_applied.rc | default(1) != 1 and flip_drift.rc | default(1) == 0

- name: Have the agent read the former files
  ansible.builtin.command: systemctl {{ 'reload' if flip_is_member else 'try-restart' }} flip
  changed_when: true
