namespace FedActors.Analyses.Primitive;

/// <content>The ways of computing that follow from a run's plan and its sites' tables.</content>
public sealed partial record Study
{
    /// <summary>Whether bin edges contain no extreme values.</summary>
    [JsonInclude, JsonPropertyOrder(AfterStamps), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool ProtectsEdges { get; init; }

    /// <summary>Whether test scores allow for groups and time.</summary>
    [JsonInclude, JsonPropertyOrder(AfterStamps), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool CountsUnits { get; init; }

    /// <summary>Whether each site says if a logistic regression is worse than guessing there.</summary>
    [JsonInclude, JsonPropertyOrder(AfterGroupName), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool ChecksOutcomes { get; init; }

    /// <summary>The same for a Cox model.</summary>
    [JsonInclude, JsonPropertyOrder(AfterGroupName), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool ChecksEvents { get; init; }

    /// <summary>Whether the test rows are those of <see cref="HoldOut"/>.</summary>
    [JsonInclude, JsonPropertyOrder(AfterGroupName), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool SharesHoldOut { get; init; }

    /// <summary>The rules of a private study. They are fixed with its sites, so a resumed run keeps them.</summary>
    [JsonInclude, JsonPropertyOrder(BeforeNames), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal PrivateRecipe Recipe { get; init; }

    /// <summary>Whether a forecast's year has the calendar's week 53 and leap day, and a Parquet time keeps its zone.</summary>
    internal bool UsesLocalCalendar { get; init; }

    /// <summary>Whether a contest packs its quantile counts, merges bins by depth, and shares many classes' splits.</summary>
    internal bool IsCheapContest { get; init; }

    /// <summary>Whether few rows for the columns give a contest smaller trees, coarser quantiles and packed gradients.</summary>
    internal bool AllowsShortTables { get; init; }

    /// <summary>Whether a model that is tested on the latest rows is fitted again with them.</summary>
    internal bool RefitsLatest { get; init; }
}
