// Global usings for this project and the projects that reference it.
global using FedActors.Sites.Admission;
global using FedActors.Sites.Changes;
global using FedActors.Sites.Code;
global using FedActors.Sites.Delivery;
global using FedActors.Sites.Disclosures;
global using FedActors.Sites.Exit;
global using FedActors.Sites.Guards;
global using FedActors.Sites.Ledgers;
global using FedActors.Sites.Recognition;
global using FedActors.Sites.Records;
global using FedActors.Sites.State;
global using FedActors.Sites.Terms;
