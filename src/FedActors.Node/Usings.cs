// Global usings for this project and the projects that reference it.
global using FedActors.Node;
global using FedActors.Node.Actors;
global using FedActors.Node.Exit;
global using FedActors.Node.Hosting;
global using FedActors.Node.Machine;
global using FedActors.Node.Sessions;
global using FedActors.Node.Training;
