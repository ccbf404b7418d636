// These need no using here and in projects that refer to this one.
global using FedActors.Configuration;
global using FedActors.Configuration.Declarations;
global using FedActors.Configuration.Options;
global using FedActors.Configuration.Reading;
global using FedActors.Configuration.Sections;
global using FedActors.Configuration.Validation;

// Public types keep the namespaces in which they were released.
global using FedActors.Federation.Configuration;
