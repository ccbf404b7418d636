// These need no using here and in projects that refer to this one.
global using FedActors.Learning.Attacks;
global using FedActors.Learning.Kernels;
global using FedActors.Learning.Models;
global using FedActors.Learning.Onnx;
global using FedActors.Learning.Predictions;
global using FedActors.Learning.Privacy;
global using FedActors.Learning.Processes;
global using FedActors.Learning.Trainers;
global using FedActors.Learning.Training;
