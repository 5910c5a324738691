apiVersion: mezzo.dev/v1alpha1
kind: AdhocJob
metadata:
  name: example
spec:
  role: eng
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
    processes:
      - {name: p0, after: [], shell: work}
      - {name: p1, after: [p0], shell: work}
      - {name: p2, after: [p0, p1], shell: work}
      - {name: p3, after: [p0, p1, p2], shell: work}
      - {name: p4, after: [p0, p1, p2, p3], shell: work}
      - {name: p5, after: [p0, p1, p2, p3, p4], shell: work}
      - {name: p6, after: [p0, p1, p2, p3, p4, p5], shell: work}
      - {name: p7, after: [p0, p1, p2, p3, p4, p5, p6], shell: work}
      - {name: p8, after: [p0, p1, p2, p3, p4, p5, p6, p7], shell: work}
      - {name: p9, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8], shell: work}
      - {name: p10, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9], shell: work}
      - {name: p11, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10], shell: work}
      - {name: p12, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11], shell: work}
      - {name: p13, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12], shell: work}
      - {name: p14, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13], shell: work}
      - {name: p15, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14], shell: work}
      - {name: p16, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15], shell: work}
      - {name: p17, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16], shell: work}
      - {name: p18, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17], shell: work}
      - {name: p19, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18], shell: work}
      - {name: p20, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19], shell: work}
      - {name: p21, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19, p20], shell: work}
      - {name: p22, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19, p20, p21], shell: work}
      - {name: p23, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19, p20, p21, p22], shell: work}
      - {name: p24, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19, p20, p21, p22, p23], shell: work}
      - {name: p25, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19, p20, p21, p22, p23, p24], shell: work}
      - {name: p26, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19, p20, p21, p22, p23, p24, p25], shell: work}
      - {name: p27, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19, p20, p21, p22, p23, p24, p25, p26], shell: work}
      - {name: p28, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19, p20, p21, p22, p23, p24, p25, p26, p27], shell: work}
      - {name: p29, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19, p20, p21, p22, p23, p24, p25, p26, p27, p28], shell: work}
      - {name: p30, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19, p20, p21, p22, p23, p24, p25, p26, p27, p28, p29], shell: work}
      - {name: p31, after: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19, p20, p21, p22, p23, p24, p25, p26, p27, p28, p29, p30], shell: work}
