<!-- MongoDB's own source and sink. They run with the jars of connect.pom.xml. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>millrace</groupId>
  <artifactId>mongodb-connector</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.mongodb.kafka</groupId><artifactId>mongo-kafka-connect</artifactId><version>2.0.1</version>
      <exclusions><exclusion><groupId>org.apache.kafka</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
