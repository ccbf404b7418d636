// These public types moved to FedActors.Data. The type forwards keep programs that were compiled against this assembly working.
[assembly: TypeForwardedTo(typeof(ClassAssignment))]
[assembly: TypeForwardedTo(typeof(ColumnKind))]
[assembly: TypeForwardedTo(typeof(ExampleSet))]
[assembly: TypeForwardedTo(typeof(IPartitioner))]
[assembly: TypeForwardedTo(typeof(PartitionInput))]
[assembly: TypeForwardedTo(typeof(PictureShape))]
