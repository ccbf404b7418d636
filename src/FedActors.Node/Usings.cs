// Global usings for this project and the projects that reference it.
global using FedActors.Node.Admission;
global using FedActors.Node.Exit;
global using FedActors.Node.Hosting;
global using FedActors.Node.Lanes;
global using FedActors.Node.Models;
global using FedActors.Node.Sessions;
global using FedActors.Node.Training;
