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
  when: flip_error is truthy and flip_restarted is defined

# A colleague's later change must stay.
- name: Ask whether the change of this run is still active
  ansible.builtin.command:
    cmd: flip config --diff /dev/stdin
    stdin: "{{ flip_text | string }}"
  register: flip_drift
  changed_when: false
  failed_when: false
  no_log: true
  when: flip_may_have_applied

# The file may have added an address or a check, so its undo needs --force.
- name: Apply the previous configuration again
  ansible.builtin.command:
    cmd: flip apply --force /dev/stdin
    stdin: "{{ flip_former.stdout | string }}"
  register: flip_reverted
  changed_when: true
  failed_when: false
  no_log: true
  when: flip_drift.rc | default(1) == 0 and flip_former.rc | default(1) == 0

- name: Report that the previous configuration was refused
  ansible.builtin.fail:
    msg: "{{ flip_reverted.stderr or flip_reverted.stdout }}"
  when: flip_reverted.rc | default(0) != 0

# Exit code 2: the previous file differs from the active configuration, as it did before.
- name: Have the agent read the former files
  ansible.builtin.command: "{{ 'flip reload' if flip_is_member else 'systemctl try-restart flip' }}"
  register: flip_reread
  changed_when: true
  failed_when: flip_reread.rc not in [0, 2]
