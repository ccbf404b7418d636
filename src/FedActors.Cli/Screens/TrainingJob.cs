namespace FedActors.Cli.Screens;

/// <summary>A training run, loaded and ready: what displays, reports and the end need to know of it.</summary>
internal sealed record TrainingJob
{
    public required FederationOptions Options { get; init; }

    public string Name => Options.Name;

    public string Description => Options.Description;

    public int Rounds => Options.Run.RoundsMax;

    public int CommittedBefore { get; init; }

    /// <summary>Where the last model will be; null where none is kept.</summary>
    public string? ModelPath { get; init; }

    public required bool IsVirtualTime { get; init; }

    public string? PartitionSvg { get; init; }

    public IReadOnlyList<string> DataLines { get; init; } = [];

    public required Func<RunLog, CancellationToken, RunSummary> Run { get; init; }

    /// <summary>Cross-validates the model, if the run asks for that, and reports its progress in lines.</summary>
    /// <returns>Adds the scores to the run's summary.</returns>
    public Func<Action<string>, CancellationToken, Func<RunSummary, RunSummary>> Validate { get; init; } = (_, _) => summary => summary;

    /// <summary>The command that repeats the run; without a summary, as it was given.</summary>
    public required Func<RunSummary?, string> RepeatCommand { get; init; }

    /// <summary>Says how to go on after a stop, given the rounds committed so far.</summary>
    public required Func<int, string> HowToGoOn { get; init; }

    /// <summary>What one can do next, one a line, once the run has ended by itself.</summary>
    public required Func<RunSummary, IReadOnlyList<string>> NextSteps { get; init; }
}
