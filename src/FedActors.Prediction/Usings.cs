// Global usings for this project and the projects that reference it.
global using FedActors.Analyses.SavedModels.Inference;
global using FedActors.RowForms;
global using FedActors.Serving;
