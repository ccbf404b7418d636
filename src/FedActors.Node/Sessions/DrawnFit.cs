namespace FedActors.Node.Sessions;

/// <summary>A node's model that can take the tensors of a run in place of its own.</summary>
internal interface IFollowingFit : IModelFit
{
    /// <summary>Completes with the run's vector if the node has to prepare again for it.</summary>
    Task<ModelShape> Wanted { get; }
}

/// <summary>A node that draws its updates can do so for a model of any size.</summary>
internal sealed class DrawnFit : IFollowingFit
{
    private readonly TaskCompletionSource<ModelShape> _wanted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<ModelShape> Wanted => _wanted.Task;

    public bool Follows(ModelShape run) => _wanted.TrySetResult(run);

    public string? Advice(ModelShape run) => null;

    public string? Validate(WelcomeTerms terms, ModelShape run) => null;
}
