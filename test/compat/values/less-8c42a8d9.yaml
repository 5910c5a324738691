# Values of 8c42a8d9 that remove something which off.yaml removes too.
guests: {releaseAfterSeconds: never}
stages: {createNamespaces: false}
# With every alert: on.yaml removes one.
prometheusRule: {enabled: true}
