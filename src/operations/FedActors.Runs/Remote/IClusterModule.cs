namespace FedActors.Runs.Remote;

/// <summary>What a module adds to starting, following and saving the runs of one <see cref="ClusterConnection"/>.</summary>
internal interface IClusterModule
{
    FederationReader Reader { get; }

    /// <exception cref="MalformedInputException">The run has a setting that must not leave this machine.</exception>
    void CheckSubmission(FederationOptions run);

    /// <summary>Says what the sites must have set for a run, if anything.</summary>
    /// <param name="sites">The number of sites, unless the run lists them.</param>
    IEnumerable<string> DescribeNeeds(FederationOptions run, int sites);

    /// <summary>Learns the inputs and outputs of a run's network from the sites.</summary>
    /// <exception cref="RunEndedException">The sites have declined, or cannot agree.</exception>
    InputShape LearnShape(FederationOptions run, CancellationToken cancellation);

    /// <summary>Waits for the result of an ended run of the module's kinds. Returns null for any other run.</summary>
    ClusterResult? AddResult(ClusterResult ended, CancellationToken cancellation);

    /// <summary>Writes the model of a run that has no network.</summary>
    ModelPlace SaveModel(ClusterRun run, string file, CancellationToken cancellation);

    /// <summary>Adds to a network's card what the seed nodes say about its inputs.</summary>
    ModelCard CompleteCard(ModelCard known, JsonElement inputs);

    /// <summary>Uploads the models of a successor and its predecessor, and submits the run that compares them.</summary>
    /// <returns>Why the models cannot be compared, or null.</returns>
    string? TryCompare(OpenSuccessor open, Action<FederationOptions> submit, CancellationToken cancellation);
}
