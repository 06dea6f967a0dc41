# The image for kubernetes.yaml: ../../../mvnw compile && docker build -t store-example:1 .
FROM eclipse-temurin:25-jre
COPY target/lib /app/lib
COPY target/classes /app/classes
# A replaced pod has a new IP address, and the JVM would keep the old one for 30 seconds.
ENTRYPOINT ["java", "-Dsun.net.inetaddr.ttl=1", "-Dsun.net.inetaddr.negative.ttl=1", \
  "--enable-native-access=io.fairlead.store,rocksdbjni", \
  "-p", "/app/classes:/app/lib", "-m", "com.example.store/com.example.store.Main"]
