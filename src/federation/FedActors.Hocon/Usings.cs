// These namespaces are imported here and in the projects that reference this one.
global using FedActors.Hocon;
global using FedActors.Hocon.Reading;
global using FedActors.Hocon.Resolution;
global using FedActors.Hocon.Syntax;
global using FedActors.Hocon.Values;
