// These namespaces are imported here and in the projects that reference this one.
global using FedActors.Configuration;
global using FedActors.Configuration.Declarations;
global using FedActors.Configuration.Options;
global using FedActors.Configuration.Reading;
global using FedActors.Configuration.Sections;
global using FedActors.Configuration.Sources;
global using FedActors.Configuration.Tabular;
global using FedActors.Configuration.Validation;

// Public types keep the namespaces in which they were released.
global using FedActors.Federation.Configuration;
