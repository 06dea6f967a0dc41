<!-- The default logging configuration. To change it, copy this file to conf/logback.xml and edit the copy. -->
<configuration>
  <!-- %named is the message, with names added to the IDs of members and groups. -->
  <conversionRule conversionWord="named" class="io.fairlead.server.logging.Names"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %named%n</pattern></encoder>
  </appender>
  <!-- Suppresses repeated messages, which would fill the disk and hide the first error. -->
  <appender name="REPEATS" class="io.fairlead.server.logging.Repeats"><appender-ref ref="STDERR"/></appender>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <logger name="io.vertx" level="WARN"/>
  <!-- This logger reports malformed requests and broken connections at ERROR, so any client could fill the disk. -->
  <logger name="io.vertx.core.net.impl.ConnectionBase" level="OFF"/>
  <!-- The log-level option overrides this level. -->
  <root level="INFO"><appender-ref ref="REPEATS"/></root>
</configuration>
