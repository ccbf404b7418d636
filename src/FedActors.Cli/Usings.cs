// Global usings for this project and the projects that reference it.
global using FedActors.Cli;
global using FedActors.Cli.Arguments;
global using FedActors.Cli.Cluster;
global using FedActors.Cli.Commands;
global using FedActors.Cli.Demo;
global using FedActors.Cli.Failures;
global using FedActors.Cli.Page;
global using FedActors.Cli.Predictions;
global using FedActors.Cli.Running;
global using FedActors.Cli.Screens;
global using FedActors.Cli.Site;
global using FedActors.Cli.Studies;
global using FedActors.Learning.Models;
global using FedActors.Learning.Predictions;
global using System.CommandLine;
