<configuration>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern></encoder>
  </appender>
  <!-- Simulated members fail on purpose, thousands of times. -->
  <logger name="io.fairlead.raft" level="OFF"/>
  <logger name="org.apache.zookeeper" level="OFF"/>
  <root level="WARN"><appender-ref ref="stdout"/></root>
</configuration>
