// These namespaces are imported implicitly in this project and in projects that reference it.
global using FedActors.Computations;
global using FedActors.Computations.Agreement;
global using FedActors.Computations.Disclosure;
global using FedActors.Computations.Scoring;
global using FedActors.Computations.Statistics;
