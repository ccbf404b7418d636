// These namespaces are imported here and in the projects that reference this one.
global using FedActors.Computations;
global using FedActors.Computations.Agreement;
global using FedActors.Computations.Disclosure;
global using FedActors.Computations.Scoring;
global using FedActors.Computations.Statistics;
