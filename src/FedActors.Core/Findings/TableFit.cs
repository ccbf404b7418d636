namespace FedActors.Core.Findings;

/// <summary>How well a model of a table predicts its label, and from which columns.</summary>
internal sealed record TableFit(string Label)
{
    /// <summary>The most telling score comes first.</summary>
    public IReadOnlyList<FitScore> Scores { get; init; } = [];

    /// <summary>
    /// Returns each column's share of the effect of all columns, the largest first, or none if they are unknown. That can be
    /// slow.
    /// </summary>
    public Func<IReadOnlyList<ColumnShare>> RankColumns { get; init; } = () => [];

    public ColumnSource Source { get; init; }

    /// <summary>The columns that a forecast reads only from the past or the calendar, so that they cannot leak.</summary>
    public IReadOnlyList<string> Harmless { get; init; } = [];
}

/// <summary>What has made a column an input of a model, and so how a user removes it.</summary>
internal enum ColumnSource { Table, Formula, KnownInAdvance, Declaration }
