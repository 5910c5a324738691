# Values of 8c42a8d9 that remove something which off.yaml removes too.
guests: {releaseAfterSeconds: never}
stages: {createNamespaces: false}
