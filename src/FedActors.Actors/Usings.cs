// These namespaces are imported globally, here and in projects that reference this one.
global using FedActors.Actors;
