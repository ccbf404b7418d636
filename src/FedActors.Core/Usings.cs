// These need no using here and in projects that refer to this one.
global using FedActors.Core.Aggregation.Robust;
global using FedActors.Core.Robust;
global using FedActors.Core.Safetensors;
global using FedActors.Core.Stores;
global using FedActors.Core.Training;
