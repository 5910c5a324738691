# The address that callers use. Its selector decides which job answers, so applying this file again switches to blue.
apiVersion: v1
kind: Service
metadata: {name: shop}
spec:
  selector: {mezzo.dev/job: shop-blue}
  ports: [{port: 80, targetPort: http}]
