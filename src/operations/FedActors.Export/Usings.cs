// Namespaces imported in this project and in the projects that reference it.
global using FedActors.Export;
global using FedActors.Export.Mlflow;
global using FedActors.Export.OpenTelemetry;
global using FedActors.Export.Receivers;
global using FedActors.Export.TensorBoard;
