namespace FedActors.Node.Sessions;

/// <summary>A model compatibility check that lets the node adopt a run's model shape instead of its configured shape.</summary>
internal interface IFollowingFit : IModelFit
{
    /// <summary>Completes if the node must prepare its task again for the run's model.</summary>
    Task<ModelRequest> Wanted { get; }
}

/// <summary>
/// The model compatibility check of a node that generates synthetic updates. Such a node supports a model of any size.
/// </summary>
internal sealed class DrawnFit : IFollowingFit
{
    private readonly TaskCompletionSource<ModelRequest> _wanted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<ModelRequest> Wanted => _wanted.Task;

    public bool Follows(ModelShape run) => _wanted.TrySetResult(new(run, FetchesFrom: null));

    public string? Advice(ModelShape run) => null;

    public string? Validate(WelcomeTerms terms, ModelShape run) => null;
}
