// These need no using here and in projects that refer to this one.
global using FedActors.Sites.Ledgers;
global using FedActors.Sites.Records;
global using FedActors.Sites.State;
global using FedActors.Sites.Terms;
