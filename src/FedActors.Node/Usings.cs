// These need no using here and in projects that refer to this one.
global using FedActors.Node.Admission;
global using FedActors.Node.Exit;
global using FedActors.Node.Hosting;
global using FedActors.Node.Lanes;
global using FedActors.Node.Sessions;
global using FedActors.Node.Training;
