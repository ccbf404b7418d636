// These namespaces are imported globally, here and in projects that reference this one.
global using FedActors.Federation.InProcess;
global using FedActors.Federation.SiteEvaluation;
global using FedActors.Federation.Tasks;
