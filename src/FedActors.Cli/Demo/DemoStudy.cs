namespace FedActors.Cli.Demo;

/// <summary>
/// One of the demo's two runs, as the seed's log describes it. Changed under the lock of <see cref="DemoBoard"/>.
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

    /// <summary>When its last round was shown, in seconds since the demo began.</summary>
    public double ShownAt { get; set; } = double.MinValue;

    /// <summary>The last round that the killed seed reported, with its model; null before the seed is killed.</summary>
    public (int Round, string? Model)? BeforeKill { get; set; }

    /// <summary>The round that the restarted seed found in the store; null until it has found the run.</summary>
    public int? ResumedAfter { get; set; }

    /// <summary>How many rounds the restarted seed has committed, without the killed node.</summary>
    public int RoundsAfterKill => BeforeKill is null ? 0 : Round - (ResumedAfter ?? Round);

    /// <summary>Completes with the reason when it ends.</summary>
    public Task<string> Ended => _ended.Task;

    public bool HasFailed { get; private set; }

    public void End(string detail, bool hasFailed)
    {
        HasFailed |= hasFailed;
        _ended.TrySetResult(detail);
    }

    /// <summary>Why it has not survived the killed node and seed, as a clause; null if it has.</summary>
    /// <param name="storedModel">The model that the store has for the round of <see cref="BeforeKill"/>; null if it lacks that
    /// round.</param>
    public string? WhyNotSurvived(string? storedModel) =>
        HasFailed ? $"it has failed: {Ended.Result}"
        : BeforeKill is { Round: > 0 } before && before.Model != storedModel
        ? $"round {before.Round} was committed, and is lost or changed"
        : RoundsAfterKill == 0 ? "it has committed no round since the seed was started again"
        : null;
}
