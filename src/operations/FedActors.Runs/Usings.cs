// Global usings for this project and the projects that reference it.
global using FedActors.Analyses.SavedModels.Inference;
global using FedActors.Runs.Jobs;
global using FedActors.Runs.Local;
global using FedActors.Runs.Messages;
global using FedActors.Runs.Models;
global using FedActors.Runs.Remote;
global using FedActors.Runs.Runners;
global using FedActors.Runs.Tabular;
