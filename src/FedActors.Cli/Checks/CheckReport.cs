namespace FedActors.Cli.Checks;

/// <summary>
/// The result of <c>fedactors check</c>, also serialised as the command's JSON output. A value is null if the task failed
/// before producing it.
/// </summary>
internal sealed record CheckReport
{
    /// <summary>The index of the data partition that was checked. <see cref="Centres"/> is the number of partitions.</summary>
    public required int Centre { get; init; }

    public required int Centres { get; init; }

    /// <summary>Notes that describe the trainer and the data that were read.</summary>
    public required IReadOnlyList<string> Notes { get; init; }

    /// <summary>The features of a table, in the order in which the model receives them.</summary>
    public IReadOnlyList<string> Inputs { get; init; } = [];

    public long? Examples { get; init; }

    public long? TestExamples { get; init; }

    public required IReadOnlyList<CheckedTensor> Tensors { get; init; }

    /// <summary>The number of bytes that this site downloads in one round, excluding headers.</summary>
    public required long DownloadBytes { get; init; }

    public long? UploadBytes { get; init; }

    public IReadOnlyList<CheckedMetric> Metrics { get; init; } = [];

    /// <summary>The duration of a complete task on this machine, excluding network time.</summary>
    public double? RoundSeconds { get; init; }

    /// <summary>Whether the task was stopped early, in which case its duration is an estimate.</summary>
    public bool IsEstimated { get; init; }

    public required double DeadlineSeconds { get; init; }

    /// <summary>Null unless a node's configuration is checked.</summary>
    public CheckedSandbox? Sandbox { get; init; }

    /// <summary>Findings that are suspicious but would not stop a run.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The reasons why a round would not accept the site's update.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];
}

internal sealed record CheckedTensor(string Name, string Role, IReadOnlyList<int> Shape, long Values, bool Travels);

/// <param name="Of">The examples that the metric is measured on: "training" or "test".</param>
/// <param name="Leaves">How the metric is disclosed: "clear", "masked" or "no".</param>
internal sealed record CheckedMetric(string Name, string Of, double? Value, string Leaves);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, Converters = [typeof(FiniteNumberConverter)])]
[JsonSerializable(typeof(CheckReport))]
internal sealed partial class CheckJson : JsonSerializerContext;
