// These namespaces are imported globally, here and in projects that reference this one.
global using FedActors.Core.Aggregation.Robust;
global using FedActors.Core.Findings;
global using FedActors.Core.LastLayer;
global using FedActors.Core.Lifecycle;
global using FedActors.Core.Robust;
global using FedActors.Core.Safetensors;
global using FedActors.Core.Stores;
global using FedActors.Core.Training;
