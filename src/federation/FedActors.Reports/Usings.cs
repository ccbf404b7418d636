// These namespaces are imported implicitly in this project and in projects that reference it.
global using FedActors.Reports.Charts;
global using FedActors.Reports.Pages;
global using FedActors.Reports.PrivacyPlans;
global using FedActors.Reports.Summaries;
global using FedActors.Reports.Sweeps;
global using FedActors.Reports.Tabular.Charts;
global using FedActors.Reports.Tabular.Results;
global using FedActors.Reports.Tabular.Studies;
global using FedActors.Reports.Timeline;
global using FedActors.Reports.Views;
