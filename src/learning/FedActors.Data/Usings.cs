// These namespaces are imported here and in the projects that reference this one.
global using FedActors.Data.Examples;
global using FedActors.Data.Expressions;
global using FedActors.Data.Images;
global using FedActors.Data.Names;
global using FedActors.Data.Options;
global using FedActors.Data.Partitions;
global using FedActors.Data.Published;
global using FedActors.Data.Requests;
global using FedActors.Data.Schemas;
global using FedActors.Data.Sources;
global using FedActors.Data.Sql;
global using FedActors.Data.Streams;
global using FedActors.Data.Synthetic;
global using FedActors.Data.Tables;
global using FedActors.Data.Tables.Columns;
global using FedActors.Data.Tables.Formats;
global using FedActors.Data.Tables.Layout;
global using FedActors.Data.Tables.Options;
global using FedActors.Data.Tables.Scanning;
global using FedActors.Data.Texts;
global using FedActors.Data.Values;

// Public types keep the namespaces in which they were released.
global using FedActors.Learning.Datasets;
global using FedActors.Learning.Partitions;
global using FedActors.Learning.Tables;
