<!-- For Apache Kafka's programs: warnings, and the line with which a node says that it has started. -->
<Configuration>
  <Appenders>
    <Console name="console">
      <PatternLayout pattern="%d %p %c %m%n"/>
    </Console>
  </Appenders>
  <Loggers>
    <Root level="warn">
      <AppenderRef ref="console"/>
    </Root>
    <Logger name="kafka.server.KafkaRaftServer" level="info"/>
  </Loggers>
</Configuration>
