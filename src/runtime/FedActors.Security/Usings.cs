// Global usings for this project and the projects that reference it.
global using FedActors.Core.Privacy.Accounting;
global using FedActors.Security.Accounting;
global using FedActors.Security.Budget;
global using FedActors.Security.Keys;
global using FedActors.Security.Masks;
global using FedActors.Security.Noise;
global using FedActors.Security.Paillier;
global using FedActors.Security.Rings;
global using FedActors.Security.Sums;
