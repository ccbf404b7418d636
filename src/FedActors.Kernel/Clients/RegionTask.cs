namespace FedActors.Core.Clients;

/// <summary>What the run above asks of a region: one round of its centres.</summary>
/// <param name="Round">The round above; that of the region has the same number.</param>
/// <param name="Model">Digest of the model to start from: what became of the region's last round.</param>
/// <param name="RunSeed">Seed of the batch order.</param>
/// <param name="Local">How centres train.</param>
/// <param name="Order">Scale and bounds of the region's sum; null where the region answers as a centre does, by the mean of its centres' updates.</param>
internal sealed record RegionTask(RoundNumber Round, Sha256Digest Model, ulong RunSeed, LocalTraining Local, RegionOrder? Order)
{
    /// <summary>The examples that the region has announced: it may not claim more.</summary>
    public long ExamplesMax { get; init; }

    /// <summary>How long the round above still waits.</summary>
    public TimeSpan TimeLeft { get; init; }

    /// <summary>The last round above whose committed model has a sum of this region in it, 0 for none; null where the run above does not say it.</summary>
    public RoundNumber? LastCounted { get; init; }

    /// <summary>Why nothing is asked any more, where the run above is over and this only brings its last model; else null.</summary>
    public string? End { get; init; }

    /// <summary>What secure aggregation asks of the region among regions; null where sums are sent in the clear.</summary>
    public MaskedTask? Masked { get; init; }

    /// <summary>What is asked in a computation; null for training.</summary>
    public QueryTask? Query { get; init; }

    /// <summary>The task as a region's client was given it.</summary>
    public static RegionTask Of(ClientMessage.TrainTask task) =>
        new(task.TrainedFor, task.TrainedFrom, task.RunSeed, task.Local, task.Region)
        {
            TimeLeft = task.TimeLeft, LastCounted = task.LastCounted, Masked = task.Masked, Query = task.Query,
        };

    /// <summary>Whether the same sum answers both.</summary>
    public bool AsksTheSameAs(RegionTask other) =>
        Round == other.Round && Model == other.Model && RunSeed == other.RunSeed && Local == other.Local && Order?.Scale == other.Order?.Scale
        && Masked?.Setting.Encoding == other.Masked?.Setting.Encoding;
}
