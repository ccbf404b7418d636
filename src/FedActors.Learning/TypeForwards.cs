// These public types moved to FedActors.Data. Programs that were compiled against this assembly still find them.
[assembly: TypeForwardedTo(typeof(ClassAssignment))]
[assembly: TypeForwardedTo(typeof(ColumnKind))]
[assembly: TypeForwardedTo(typeof(ExampleSet))]
[assembly: TypeForwardedTo(typeof(IPartitioner))]
[assembly: TypeForwardedTo(typeof(PartitionInput))]
[assembly: TypeForwardedTo(typeof(PictureShape))]
