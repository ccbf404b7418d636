// Global usings for this project and the projects that reference it.
global using FedActors.Cluster.Associations;
global using FedActors.Cluster.Frames;
global using FedActors.Cluster.Members;
global using FedActors.Cluster.Membership;
global using FedActors.Cluster.Messages;
global using FedActors.Cluster.Relaying;
global using FedActors.Cluster.Subscriptions;
global using FedActors.Cluster.Transport;
global using FedActors.Cluster.Trust;
