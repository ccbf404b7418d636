// These need no using here and in projects that refer to this one.
global using FedActors.Hocon;
global using FedActors.Hocon.Values;
global using FedActors.Seed.Hosting;
global using FedActors.Seed.Lanes;
global using FedActors.Seed.Leadership;
global using FedActors.Seed.Operations;
global using FedActors.Seed.Page;
global using FedActors.Seed.Regions;
global using FedActors.Seed.Registration;
global using FedActors.Seed.Runs;
global using FedActors.Seed.State;
global using FedActors.Seed.Steps;
global using FedActors.Seed.Tables;
