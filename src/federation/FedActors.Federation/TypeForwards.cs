// These public types are defined in FedActors.Configuration. The type forwards keep programs that were compiled against this
// assembly working.
[assembly: TypeForwardedTo(typeof(ExportOptions))]
