// These namespaces are imported here and in the projects that reference this one.
global using FedActors.Torch.Custom;
global using FedActors.Torch.Native;
global using FedActors.Torch.Networks;
global using FedActors.Torch.Training;
