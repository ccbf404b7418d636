// These need no using here and in projects that refer to this one.
global using FedActors.Export;
global using FedActors.Export.Mlflow;
global using FedActors.Export.OpenTelemetry;
global using FedActors.Export.Receivers;
global using FedActors.Export.SitePages;
global using FedActors.Export.TensorBoard;
