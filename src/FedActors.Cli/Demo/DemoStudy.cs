namespace FedActors.Cli.Demo;

/// <summary>
/// The state of one of the demo's two runs, from the seed node's log. Modified only under the lock of <see cref="DemoBoard"/>.
/// </summary>
internal sealed class DemoStudy(string name)
{
    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string Name => name;

    public int Round { get; set; }

    public double? Accuracy { get; set; }

    public double? Loss { get; set; }

    /// <summary>The digest of the model after <see cref="Round"/>.</summary>
    public string? Model { get; set; }

    /// <summary>The time at which a round of this run was last shown, in seconds since the demo began.</summary>
    public double ShownAt { get; set; } = double.MinValue;

    /// <summary>
    /// The last round and model that the seed node reported before it was killed, or null if it has not been killed yet.
    /// </summary>
    public (int Round, string? Model)? BeforeKill { get; set; }

    /// <summary>The last round that the restarted seed node found in the store, or null until it has resumed the run.</summary>
    public int? ResumedAfter { get; set; }

    /// <summary>The number of rounds committed since the seed node restarted.</summary>
    public int RoundsAfterKill => BeforeKill is null ? 0 : Round - (ResumedAfter ?? Round);

    /// <summary>A task that completes when the run ends. The task's result is the reason why the run ended.</summary>
    public Task<string> Ended => _ended.Task;

    public bool HasFailed { get; private set; }

    public void End(string detail, bool hasFailed)
    {
        HasFailed |= hasFailed;
        _ended.TrySetResult(detail);
    }

    /// <summary>
    /// Returns a clause that explains why the run did not recover after the processes were killed, or null if it recovered.
    /// </summary>
    /// <param name="storedModel">
    /// The digest of the stored model for the round in <see cref="BeforeKill"/>, or null if the store lacks that round.
    /// </param>
    public string? WhyNotSurvived(string? storedModel) =>
        HasFailed ? $"it has failed: {Ended.Result}"
        : BeforeKill is { Round: > 0 } before && before.Model != storedModel
        ? $"round {before.Round} was committed, but has been lost or changed"
        : RoundsAfterKill == 0 ? "it has committed no round since the seed node was restarted"
        : null;
}
