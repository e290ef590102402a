#!/bin/sh
# SPDX-License-Identifier: MIT
# What runs on GitHub: each step calls a script of ours, or an action or image that is named by its hash.

/usr/bin/python3 -c 'import yaml' 2> /dev/null || exit 77
exec /usr/bin/python3 - .github/workflows/*.yml action.yml << 'END'
import os, re, shlex, sys, yaml

bad = 0
def check(good, *what):
    global bad
    if not good:
        print(*what, file=sys.stderr)
        bad = 1

def check_step(file, step):
    if 'uses' in step:
        check(re.fullmatch(r'\./|[\w/-]+@[0-9a-f]{40}', step['uses']), file, 'no hash:', step['uses'])
    else:
        script = shlex.split(step['run'])[0].replace('$GITHUB_ACTION_PATH/', '')
        check(script.startswith(('scripts/', 'packaging/', '.ci/')) and os.access(script, os.X_OK), file, 'no script:', step['run'])
        check('\n' not in step['run'] and '${{ github' not in step['run'], file, 'not one call:', step['run'])

for file in sys.argv[1:]:
    with open(file) as text:
        it = yaml.safe_load(text)
    check('runs' in it or it['permissions'] == {'contents': 'read'}, file, 'may write')
    for job in it.get('jobs', {}).values():
        check('timeout-minutes' in job, file, 'a job without a time limit')
        scripts = [step['run'].split()[0] for step in job['steps'] if 'run' in step]
        if 'scripts/test' in scripts and 'container' not in job:
            check(scripts[0] == 'scripts/github-namespaces', file, 'the tests that need namespaces would be skipped')
        matrix = job.get('strategy', {}).get('matrix', {})
        services = [service['image'] for service in job.get('services', {}).values()]
        for image in matrix.get('image', []) + matrix.get('tag', []) + services:
            check(re.search('@sha256:[0-9a-f]{64}$', image), file, 'no digest:', image)
    for job in [*it.get('jobs', {}).values(), it.get('runs', {})]:
        for step in job.get('steps', []):
            check_step(file, step)

with open('.github/workflows/release.yml') as text:
    jobs = yaml.safe_load(text)['jobs']
check(jobs['make'].get('container') == min(jobs['check']['strategy']['matrix']['image']), 'not built on the oldest system')
check(jobs['publish']['needs'] == 'check', 'a release is published unchecked')
for step in jobs['publish']['steps']:
    check(('attest' in step.get('uses', '')) == ('continue-on-error' in step), 'only the attestation may fail:', step)
sys.exit(bad)
END
