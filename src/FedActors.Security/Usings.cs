// These need no using here and in projects that refer to this one.
global using FedActors.Core.Privacy.Accounting;
global using FedActors.Security.Accounting;
global using FedActors.Security.Budget;
global using FedActors.Security.Keys;
global using FedActors.Security.Masks;
global using FedActors.Security.Noise;
global using FedActors.Security.Paillier;
global using FedActors.Security.Sums;
