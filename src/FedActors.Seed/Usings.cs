// Namespaces imported in this project and in the projects that reference it.
global using FedActors.Hocon;
global using FedActors.Hocon.Values;
global using FedActors.Seed.Hosting;
global using FedActors.Seed.Scheduling;
global using FedActors.Seed.Leadership;
global using FedActors.Seed.Operations;
global using FedActors.Seed.Tabular.Results;
global using FedActors.Seed.Page;
global using FedActors.Seed.Regions;
global using FedActors.Seed.Registration;
global using FedActors.Seed.Runs;
global using FedActors.Seed.State;
global using FedActors.Seed.Steps;
global using FedActors.Seed.Tables;
