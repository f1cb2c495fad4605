# The checkpoint and the log beside this file are of a run that was killed in call 56.
swarm: {edition: 2, nodes: 1}
checkpoint: {path: checkpoint}
objective:
  kind: process
  command: [sh, -c, 'echo $0 >> calls; [ $0 = "$LAST" ] && kill -9 $(cat pid); [ $0 != 7 ] && echo $1 -1',
            "{point_number}", "{x}"]
  variables: [{name: x, low: 1, high: 2}, {name: y, values: [a, b]}]
  constraints: [g]
  evaluations: 60
