// These need no using here and in projects that refer to this one.
global using FedActors.Federation.InProcess;
global using FedActors.Federation.SiteEvaluation;
global using FedActors.Federation.Tasks;
