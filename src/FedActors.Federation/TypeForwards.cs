// These public types moved to FedActors.Configuration. Programs that were compiled against this assembly still find them.
[assembly: TypeForwardedTo(typeof(ExportOptions))]
