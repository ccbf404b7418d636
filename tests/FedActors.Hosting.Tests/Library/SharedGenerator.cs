namespace FedActors.Hosting.Tests.Library;

/// <summary>libtorch has one random generator for the process, so tests that read it cannot run beside other loops.</summary>
[CollectionDefinition(nameof(SharedGenerator), DisableParallelization = true)]
public sealed class SharedGenerator;
