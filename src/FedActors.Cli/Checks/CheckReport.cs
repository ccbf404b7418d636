namespace FedActors.Cli.Checks;

/// <summary>What <c>fedactors check</c> has found; also its JSON. Figures that a failed task did not yield are null.</summary>
internal sealed record CheckReport
{
    /// <summary>The part of divided data that was tried, and the number of parts.</summary>
    public required int Centre { get; init; }

    public required int Centres { get; init; }

    /// <summary>What was read, and what trains.</summary>
    public required IReadOnlyList<string> Notes { get; init; }

    public long? Examples { get; init; }

    public long? TestExamples { get; init; }

    public required IReadOnlyList<CheckedTensor> Tensors { get; init; }

    /// <summary>The bytes of one round at this site, without headers.</summary>
    public required long DownloadBytes { get; init; }

    public long? UploadBytes { get; init; }

    public IReadOnlyList<CheckedMetric> Metrics { get; init; } = [];

    /// <summary>The time of a whole task here, without the network.</summary>
    public double? RoundSeconds { get; init; }

    /// <summary>Whether the task was stopped early, so that its time is extrapolated.</summary>
    public bool IsEstimated { get; init; }

    public required double DeadlineSeconds { get; init; }

    /// <summary>What looks wrong, but would not stop a run.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Why the site's update would not count.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];
}

internal sealed record CheckedTensor(string Name, string Role, IReadOnlyList<int> Shape, long Values, bool Travels);

/// <param name="Of">training or test.</param>
/// <param name="Leaves">clear, masked or no.</param>
internal sealed record CheckedMetric(string Name, string Of, double? Value, string Leaves);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, Converters = [typeof(FiniteNumberConverter)])]
[JsonSerializable(typeof(CheckReport))]
internal sealed partial class CheckJson : JsonSerializerContext;
