<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>test.lockstep-raft</groupId>
  <artifactId>kraft-runs</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-raft</artifactId>
      <version>4.1.0</version>
    </dependency>
    <!-- Kafka's own log and stores in memory. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-raft</artifactId>
      <version>4.1.0</version>
      <classifier>test</classifier>
    </dependency>
  </dependencies>
</project>
