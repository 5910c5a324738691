# A MapReduce job with Hadoop's own mapper and reducer. It counts the words of 12 files, and prints the counts.
apiVersion: v1
kind: ConfigMap
metadata: {name: wordcount}
data:
  WordCount.java: |
    import org.apache.hadoop.fs.*;
    import org.apache.hadoop.io.*;
    import org.apache.hadoop.mapreduce.Job;
    import org.apache.hadoop.mapreduce.lib.input.FileInputFormat;
    import org.apache.hadoop.mapreduce.lib.map.TokenCounterMapper;
    import org.apache.hadoop.mapreduce.lib.output.FileOutputFormat;
    import org.apache.hadoop.mapreduce.lib.reduce.IntSumReducer;
    import org.apache.hadoop.util.GenericOptionsParser;

    class WordCount {
      public static void main(String[] args) throws Exception {
        var job = Job.getInstance(new GenericOptionsParser(args).getConfiguration(), "wordcount");
        var hdfs = FileSystem.get(job.getConfiguration());
        hdfs.setWorkingDirectory(new Path("/" + System.getenv("HOSTNAME") + System.nanoTime()));
        for (int file = 1; file <= 12; file++)
          try (var out = hdfs.create(new Path("in/" + file))) {
            out.writeBytes("to be or not to be\n".repeat(1000 * file));
          }
        job.setMapperClass(TokenCounterMapper.class);
        job.setReducerClass(IntSumReducer.class);
        job.setOutputKeyClass(Text.class);
        job.setOutputValueClass(IntWritable.class);
        FileInputFormat.addInputPath(job, hdfs.makeQualified(new Path("in")));
        FileOutputFormat.setOutputPath(job, hdfs.makeQualified(new Path("out")));
        if (!job.waitForCompletion(true)) System.exit(1);
        hdfs.open(new Path("out/part-r-00000")).transferTo(System.out);
      }
    }
---
apiVersion: mezzo.dev/v1alpha1
kind: AdhocJob
metadata: {name: wordcount}
spec:
  role: "*"
  podTemplate:
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 65534}
      containers:
        - name: client
          image: mezzo.local/hadoop:3.5.0
          command: [sh, -ec]
          args:
            - |
              exec java -Xmx192m /job/WordCount.java \
                -Dfs.defaultFS=hdfs://yarn:8020 -Ddfs.replication=1 \
                -Dmapreduce.framework.name=yarn -Dyarn.resourcemanager.hostname=yarn -Dmapreduce.jobhistory.address=yarn:10020 \
                -Dmapreduce.application.classpath="$CLASSPATH" \
                -Dyarn.app.mapreduce.am.resource.mb=512 -Dyarn.app.mapreduce.am.command-opts=-Xmx256m \
                -Dmapreduce.map.memory.mb=512 -Dmapreduce.reduce.memory.mb=512 -Dmapreduce.task.io.sort.mb=16 \
                -Dmapreduce.map.speculative=false -Dmapreduce.reduce.speculative=false \
                -Dmapreduce.job.reduce.slowstart.completedmaps=1
          resources: {requests: {cpu: 200m, memory: 384Mi}}
          volumeMounts: [{name: job, mountPath: /job}]
      volumes: [{name: job, configMap: {name: wordcount}}]
