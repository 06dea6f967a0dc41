<?xml version="1.0" encoding="UTF-8"?>
<!-- The directory to which the release build deploys is the examples' only source of Fairlead's artifacts. -->
<settings>
  <profiles>
    <profile>
      <id>rehearsal</id>
      <repositories>
        <repository><id>rehearsal</id><url>file://@released.artifacts@</url></repository>
      </repositories>
    </profile>
  </profiles>
  <activeProfiles><activeProfile>rehearsal</activeProfile></activeProfiles>
</settings>
