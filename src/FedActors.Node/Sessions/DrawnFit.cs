namespace FedActors.Node.Sessions;

/// <summary>A model compatibility check that lets the node adopt a run's model shape instead of its configured shape.</summary>
internal interface IFollowingFit : IModelFit
{
    /// <summary>Completes with the run's model shape if the node must prepare its task again for that shape.</summary>
    Task<ModelShape> Wanted { get; }
}

/// <summary>
/// The model compatibility check of a node that generates synthetic updates. Such a node supports a model of any size.
/// </summary>
internal sealed class DrawnFit : IFollowingFit
{
    private readonly TaskCompletionSource<ModelShape> _wanted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<ModelShape> Wanted => _wanted.Task;

    public bool Follows(ModelShape run) => _wanted.TrySetResult(run);

    public string? Advice(ModelShape run) => null;

    public string? Validate(WelcomeTerms terms, ModelShape run) => null;
}
