// Global usings for this project and the projects that reference it.
global using FedActors.Storage;
global using FedActors.Storage.Audit;
global using FedActors.Storage.Blobs;
global using FedActors.Storage.Failures;
global using FedActors.Storage.Opening;
global using FedActors.Storage.Postgres;
global using FedActors.Storage.Sql;
global using FedActors.Storage.Sqlite;
