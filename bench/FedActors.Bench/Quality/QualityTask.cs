using FedActors.Data.Published;

namespace FedActors.Bench.Quality;

/// <summary>A data set of the quality benchmarks, which <c>tasks.py</c> writes.</summary>
/// <param name="Rows">The rows of all sites, test rows included.</param>
/// <param name="Published">The path under FEDACTORS_DATA, or null for made-up rows.</param>
internal sealed record QualityTask(string Name, int Rows, int Sites = 3, string? Published = null)
{
    public static IReadOnlyList<QualityTask> Tables { get; } =
    [
        new("patients", 1500),
        new("houses", 1500) { IsRegression = true },
        new("clinics", 240, Sites: 6),
        new("fraud", 6000),
        new("heart", 736, Sites: 4, "analyses/heart.csv"),
        new("adult", 4000, Published: "tables/adult.data"),
        new("spam", 3681, Published: "analyses/spam.csv"),
        new("satellite", 5148, Published: "analyses/satellite.csv"),
        new("diamonds", 4000, Published: "analyses/diamonds.csv") { IsRegression = true },
    ];

    public static QualityTask Images { get; } = new("fashion", 2100, Published: "fashion-mnist/") { HasImages = true };

    /// <summary>The most rows on which a table's model is scored.</summary>
    public int FreshRows { get; init; } = 10_000;

    public bool IsRegression { get; init; }

    public bool HasImages { get; init; }

    /// <summary>Whether the name is a shape of <c>drawn_tables.py</c>.</summary>
    public bool IsDrawn { get; init; }

    /// <summary>Whether the reference is DP-SGD.</summary>
    public bool IsPrivate { get; init; }

    /// <summary>For a task of <c>quality-auto</c>: log loss, RMSE or deviance. Otherwise null.</summary>
    public string? Loss { get; init; }

    /// <summary>How far ahead a series is forecast; null for independent rows.</summary>
    public string? Horizon { get; init; }

    /// <summary>For a task of <c>churn_tables.py</c>, how its sites differ: alike, features or labels. Otherwise null.</summary>
    public string? Division { get; init; }

    /// <summary>For a set-up of <c>bench forecasts</c>, the rows in the peer's season; otherwise 0.</summary>
    public int Season { get; init; }

    /// <summary>The rows between two origins of such a set-up.</summary>
    public int OriginsApart { get; init; }

    /// <summary>The most series that it takes from its table.</summary>
    public int SeriesMax { get; init; } = 6;

    /// <summary>The last time of its training rows; null if its origins are the table's latest.</summary>
    public string? TrainedUntil { get; init; }

    /// <summary>Whether its table also has each series' running total.</summary>
    public bool HasTotals { get; init; }

    /// <summary>Whether its series are short, and have a common cause of their seasons.</summary>
    public bool SharesSeason { get; init; }

    public string? Source =>
        Published?.Split('/', 2) is [var name, var file] && DatasetLocation.Find(name) is { } folder
            ? Path.Combine(folder, file) : null;

    /// <summary>Why the task cannot run, or null.</summary>
    public string? Obstacle =>
        Published is null || Path.Exists(Source) ? null : $"there is no {Published} under FEDACTORS_DATA";

    /// <summary>Returns the arguments of <c>init</c> for the files that were written to a folder.</summary>
    public string[] InitArguments(string folder, string family, string to) =>
    [
        "init", "--to", to, "--model", family == "linear" && !IsRegression ? "softmax" : family,
        .. Enumerable.Range(0, Sites)
            .Select(site => $"s{site}={Path.Combine(folder, HasImages ? $"s{site}" : $"s{site}.csv")}"),
        .. HasImages ? [] : IsRegression ? ["--label", "outcome", "--regression"] : (string[])["--label", "outcome"],
    ];
}
