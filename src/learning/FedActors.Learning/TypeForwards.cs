// These public types are defined in FedActors.Data. Forwarding them preserves binary compatibility with programs that were
// compiled when this assembly defined them.
[assembly: TypeForwardedTo(typeof(ClassAssignment))]
[assembly: TypeForwardedTo(typeof(ColumnKind))]
[assembly: TypeForwardedTo(typeof(ExampleSet))]
[assembly: TypeForwardedTo(typeof(IPartitioner))]
[assembly: TypeForwardedTo(typeof(PartitionInput))]
[assembly: TypeForwardedTo(typeof(PictureShape))]
