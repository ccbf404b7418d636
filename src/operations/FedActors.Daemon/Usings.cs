// Global usings for this project and the projects that reference it.
global using FedActors.Daemon;
global using FedActors.Daemon.Logging;
global using FedActors.Daemon.Nodes;
global using Microsoft.Extensions.Logging;
