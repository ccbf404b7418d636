namespace FedActors.Cli.Screens;

/// <summary>What the display, the report and the closing lines say about a training run.</summary>
internal sealed record TrainingJob
{
    public required FederationOptions Options { get; init; }

    public string Name => Options.Name;

    public string Description => Options.Description;

    public int Rounds => Options.Run.RoundsMax;

    public int CommittedBefore { get; init; }

    /// <summary>The path of the final model, or null if no model is saved.</summary>
    public string? ModelPath { get; init; }

    public required bool IsVirtualTime { get; init; }

    /// <summary>Whether the training prints its own progress.</summary>
    public bool ShowsProgress { get; init; }

    /// <summary>
    /// Returns the command that repeats the run. If the summary is null, returns the command as originally given.
    /// </summary>
    public required Func<RunSummary?, string> RepeatCommand { get; init; }

    /// <summary>Returns instructions for resuming the run after a stop, given the number of committed rounds.</summary>
    public required Func<int, string> HowToGoOn { get; init; }

    /// <summary>Returns the commands to suggest after the run has finished, one per line.</summary>
    public required Func<RunSummary, IReadOnlyList<string>> NextSteps { get; init; }
}
