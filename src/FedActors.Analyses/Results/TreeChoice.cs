namespace FedActors.Analyses.Results;

/// <summary>How an automatic run chooses its number of trees.</summary>
/// <param name="Trees">The number of iterations with the lowest validation loss so far, or the number of a fall-back.</param>
/// <param name="ValidationRows">The mean number of validation rows of a trial model; 0 in a fall-back.</param>
internal sealed record TreeChoice(int Trees, long ValidationRows)
{
    /// <summary>The number of trial models; 0 in a fall-back.</summary>
    public int Trials { get; init; }

    /// <summary>The most sites that score one trial model; 0 in a fall-back.</summary>
    public int Sites { get; init; }

    /// <summary>Why the number is final; null while the search continues.</summary>
    public TreeStop? Stop { get; init; }

    /// <summary>Whether a class has training rows but no validation row.</summary>
    public bool LacksClass { get; init; }

    /// <summary>The pooled validation loss after 0, 1, 2, ... iterations. Set only in a result, and not in a fall-back.</summary>
    public double[]? Losses { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<TreeStop>))]
internal enum TreeStop
{
    [JsonStringEnumMemberName("converged")]
    Converged,

    [JsonStringEnumMemberName("limit")]
    Limit,

    [JsonStringEnumMemberName("few-rows")]
    FewRows,

    [JsonStringEnumMemberName("one-class")]
    OneClass,

    /// <summary>Only stored results have this; see <see cref="Study.LacksTrial"/>.</summary>
    [JsonStringEnumMemberName("older-node")]
    NoTrial,
}
