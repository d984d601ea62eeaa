<?xml version="1.0" encoding="UTF-8"?>
<databaseChangeLog xmlns="http://www.liquibase.org/xml/ns/dbchangelog"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://www.liquibase.org/xml/ns/dbchangelog
        http://www.liquibase.org/xml/ns/dbchangelog/dbchangelog-latest.xsd"
    logicalFilePath="db/quorate/liquibase.xml">

  <!-- A parameter of the application takes precedence. -->
  <property name="quorate_schema" value="quorate"/>

  <changeSet id="schema-${quorate_schema}" author="quorate" dbms="postgresql" runOnChange="true">
    <sqlFile path="named/R__quorate.sql" relativeToChangelogFile="true" splitStatements="false" stripComments="false"/>
    <!-- The schema stays, because it also serves the previous release. -->
    <rollback/>
  </changeSet>
</databaseChangeLog>
