// These namespaces are imported globally, here and in projects that reference this one.
global using FedActors.Simulation.Attacks;
global using FedActors.Simulation.Chaos;
global using FedActors.Simulation.Cluster;
global using FedActors.Simulation.Devices;
global using FedActors.Simulation.Engine;
global using FedActors.Simulation.Faults;
global using FedActors.Simulation.Network;
global using FedActors.Simulation.Scenarios;
global using FedActors.Simulation.Store;
global using FedActors.Simulation.Tabular;
global using FedActors.Simulation.Workloads;
