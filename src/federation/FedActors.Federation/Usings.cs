// These namespaces are imported implicitly in this project and in projects that reference it.
global using FedActors.Federation.Code;
global using FedActors.Federation.InProcess;
global using FedActors.Federation.Programs;
global using FedActors.Federation.SiteEvaluation;
global using FedActors.Federation.Tabular;
global using FedActors.Federation.Tasks;
