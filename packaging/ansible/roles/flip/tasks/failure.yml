---
- name: Read the end of the log
  ansible.builtin.command: journalctl --unit=flip --lines=10 --output=cat --quiet
  register: flip_log
  changed_when: false
  when: flip_restarted is defined or not flip_is_member

- name: Note the reason
  ansible.builtin.set_fact:
    flip_error: |-
      {{ ansible_failed_result.stderr | default('', true) or ansible_failed_result.msg | default('', true) or 'See above.' }}
      {{ flip_log.stdout | default('') }}
