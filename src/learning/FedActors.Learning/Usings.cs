// These namespaces are imported here and in the projects that reference this one.
global using FedActors.Learning.Attacks;
global using FedActors.Learning.Kernels;
global using FedActors.Learning.Models;
global using FedActors.Learning.Onnx;
global using FedActors.Learning.Predictions;
global using FedActors.Learning.Privacy;
global using FedActors.Learning.Processes;
global using FedActors.Learning.Sandbox;
global using FedActors.Learning.Tabular;
global using FedActors.Learning.Trainers;
global using FedActors.Learning.Training;
