// These need no using here and in projects that refer to this one.
global using FedActors.Hocon;
global using FedActors.Hocon.Reading;
global using FedActors.Hocon.Resolution;
global using FedActors.Hocon.Syntax;
global using FedActors.Hocon.Values;
