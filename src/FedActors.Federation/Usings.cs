// These need no using here and in projects that refer to this one.
global using FedActors.Federation.Agreement;
global using FedActors.Federation.Centres;
global using FedActors.Federation.Configuration;
global using FedActors.Federation.DataSets;
global using FedActors.Federation.Hosts;
global using FedActors.Federation.InProcess;
global using FedActors.Federation.Privacy;
global using FedActors.Federation.Reports;
global using FedActors.Federation.Reports.Charts;
global using FedActors.Federation.Sites;
global using FedActors.Federation.Stores;
global using FedActors.Federation.Sweeps;
global using FedActors.Federation.Tasks;
global using Microsoft.Extensions.Logging;
