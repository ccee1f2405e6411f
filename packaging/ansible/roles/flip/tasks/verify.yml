---
# A failure here undoes nothing, because the previous configuration would not repair a dead witness or mail server.

# With `serial`, a later batch may still have to start a server. The retries give both servers time to test the witness.
- name: Ask whether the cluster can fail over
  ansible.builtin.command: flip status --json
  register: flip_status
  until: flip_status.rc > 2 or flip_can_fail_over or flip_is_on_purpose or flip_status.attempts == 15
  retries: 15
  delay: 1
  changed_when: false
  failed_when: flip_status.rc > 2
  when: flip_expects_quorum and ansible_play_batch[-1] == ansible_play_hosts[-1]

- name: Find out whether a test alert has been sent with these settings
  ansible.builtin.copy: &flip_note_alert
    content: "{{ [flip_alert, flip_files | dict2items | selectattr('key', 'match', 'alert_') | list] | to_json | hash('sha256') }}\n"
    dest: /var/cache/flip/tested-alert
    mode: "0600"
  check_mode: true
  diff: false
  register: flip_alert_note
  when: flip_alert is truthy

- name: Run flip doctor
  ansible.builtin.command: flip doctor --json {{ '--test-alert' if flip_alert_note is changed else '' }}
  register: flip_doctor
  changed_when: false
  failed_when: flip_doctor.rc not in [0, 1]

# Until the alert has been sent, each play tries it again.
- name: Note that the test alert has been sent
  ansible.builtin.copy: *flip_note_alert
  diff: false
  when: flip_alert_note is changed and flip_faults | select('match', '(alert|configuration):') | list | length == 0

- name: Fail if the cluster does not work
  ansible.builtin.fail:
    msg: >-
      The changes of this play are in place, but flip does not work as it should. {{ flip_faults | join('. ') }}
      {{ '' if flip_can_fail_over else 'Nothing can fail over: ' ~ flip_problems }}
  when:
    - flip_status is not skipped
    - not flip_is_on_purpose
    - flip_faults | length > 0 or not flip_can_fail_over
  vars:
    flip_problems: "{{ flip_report.problems | map(attribute='message') | join('; ') or 'the witness is not ready' }}"

# A drain, a pause or a later batch can explain the other failed checks, but not these.
- name: Fail if this server cannot send its alerts
  ansible.builtin.fail:
    msg: The changes of this play are in place, but no alert can be sent. {{ flip_faults | join('. ') }}
  when: flip_faults | select('match', 'alert:') | list | length > 0

- name: Show the failed checks that do not count now
  ansible.builtin.debug:
    msg: "{{ flip_faults }}"
  when: flip_faults | length > 0
