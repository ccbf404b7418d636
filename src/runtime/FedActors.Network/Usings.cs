// Global usings for this project and the projects that reference it.
global using FedActors.Core.Identity;
global using FedActors.Network.Admin;
global using FedActors.Network.Channels;
global using FedActors.Network.Client;
global using FedActors.Network.Hosting;
global using FedActors.Network.Identity;
global using FedActors.Network.Server;
global using FedActors.Network.Tabular;
global using FedActors.Network.Wire;
