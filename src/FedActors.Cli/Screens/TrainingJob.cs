namespace FedActors.Cli.Screens;

/// <summary>A loaded training run, with the details that the display, the report and the summary need.</summary>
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

    /// <summary>Whether <see cref="Train"/> prints its own progress.</summary>
    public bool ShowsProgress { get; init; }

    public string? PartitionSvg { get; init; }

    public IReadOnlyList<string> DataLines { get; init; } = [];

    /// <summary>What was drawn for the simulated machines. JSON output omits it.</summary>
    public IEnumerable<string> FleetLines { get; init; } = [];

    public required Func<RunLog, CancellationToken, UnscoredRun> Train { get; init; }

    /// <summary>The store that the steps use, or null. It is closed after the last step.</summary>
    public IDisposable? Store { get; init; }

    /// <summary>The trainer processes that the steps use, or null. They are ended after the last step.</summary>
    public Learning.Processes.TrainerProcesses? Trainers { get; init; }

    /// <summary>Cross-validates the model, and reports progress as lines of text.</summary>
    /// <returns>A function that adds the scores to the run's summary.</returns>
    public Func<Action<string>, CancellationToken, Func<RunSummary, RunSummary>> Validate { get; init; } = (_, _) => summary => summary;

    /// <summary>
    /// Returns the command that repeats the run. If the summary is null, returns the command as originally given.
    /// </summary>
    public required Func<RunSummary?, string> RepeatCommand { get; init; }

    /// <summary>Returns instructions for resuming the run after a stop, given the number of committed rounds.</summary>
    public required Func<int, string> HowToGoOn { get; init; }

    /// <summary>Returns the commands to suggest after the run has finished, one per line.</summary>
    public required Func<RunSummary, IReadOnlyList<string>> NextSteps { get; init; }
}
