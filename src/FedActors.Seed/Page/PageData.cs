namespace FedActors.Seed.Page;

/// <summary>What the page shows at a moment, to one kind of reader.</summary>
internal sealed record PageData
{
    /// <summary>The federation's name.</summary>
    public required string Federation { get; init; }

    public required string Seed { get; init; }

    /// <summary>Who looks.</summary>
    public required string Reader { get; init; }

    /// <summary>Whether the reader may start, pause and stop runs.</summary>
    public required bool MayWish { get; init; }

    public required DateTimeOffset Now { get; init; }

    /// <summary>leading, following or no-leader.</summary>
    public required string Standing { get; init; }

    /// <summary>The https address of the seed that leads, where it is another one.</summary>
    public string? LeaderAddress { get; init; }

    /// <summary>The run that is shown, if there is one.</summary>
    public RunStatus? Run { get; init; }

    /// <summary>The runs that can be shown: that of the queue, then the concurrent ones.</summary>
    public IReadOnlyList<PageRun> Runs { get; init; } = [];

    /// <summary>The started runs that wait for their turn, the next one first; empty for those who may not know.</summary>
    public IReadOnlyList<string> Queued { get; init; } = [];

    /// <summary>What an operator should look at.</summary>
    public IReadOnlyList<PageAlarm> Alarms { get; init; } = [];

    /// <summary>What has happened lately, the newest last; empty for those who may not know.</summary>
    public IReadOnlyList<PageNews> News { get; init; } = [];

    /// <summary>By what the models of this run are measured, the one that suits it best first.</summary>
    public required IReadOnlyList<string> Measures { get; init; }

    /// <summary>Which of them the page draws now; null where there is none.</summary>
    public string? Measure { get; init; }

    /// <summary>How good the sites together found the models on their test rows, by that measure: round and value.</summary>
    public IReadOnlyList<double[]> Judged { get; init; } = [];

    /// <summary>Whether these are a script's metric, pooled over the sites in every round.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPooled { get; init; }

    /// <summary>Why a metric of the last round is missing; null if none is, and for those who may not know.</summary>
    public string? MetricsProblem { get; init; }

    /// <summary>Of how many sites the test rows are in it; 0 where that is not known.</summary>
    public int JudgedBy { get; init; }

    /// <summary>Null until the run has ended, and for those who may not know.</summary>
    public PageResult? Result { get; init; }

    /// <summary>Whether the sites' figures by this measure come from merged bins.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsApproximate { get; init; }

    /// <summary>What example privacy has cost the site that has spent most, of those that the reader may see; null where the run has none.</summary>
    public PageSpending? Spent { get; init; }

    /// <summary>Why no site says how good models are: masked, private; null where sites may.</summary>
    public string? SitesHidden { get; init; }

    /// <summary>The https address of a seed above, where this federation is a region.</summary>
    public string? RegionOf { get; init; }

    /// <summary>The best model so far, where the run keeps it.</summary>
    public PageBest? Best { get; init; }

    /// <summary>How much was heard of sites: the page asks for what comes after.</summary>
    public long Heard { get; init; }

    /// <summary>Rounds that the page does not have yet.</summary>
    public required PageRounds Rounds { get; init; }

    /// <summary>Who holds the others up; null for nobody, and for those who may not know.</summary>
    public PageDelay? Delay { get; init; }

    /// <summary>How many sites there are; 0 for those who may not know.</summary>
    public int SiteCount { get; init; }

    /// <summary>How many of them are not heard of.</summary>
    public int SilentCount { get; init; }

    /// <summary>The sites that the reader may see; of very many, those that take part.</summary>
    public required IReadOnlyList<PageSite> Sites { get; init; }
}
