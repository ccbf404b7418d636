// These need no using here and in projects that refer to this one.
global using FedActors.Computations;
global using FedActors.Computations.Agreement;
global using FedActors.Computations.Disclosure;
global using FedActors.Computations.Scoring;
global using FedActors.Computations.Statistics;
