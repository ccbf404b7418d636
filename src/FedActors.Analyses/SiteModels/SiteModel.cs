namespace FedActors.Analyses.SiteModels;

/// <summary>What a site takes home from a run. None of it may leave the site.</summary>
/// <param name="Global">The federation's model file, unchanged.</param>
/// <param name="Result">
/// The answer to "Was it worth joining?", named <see cref="TestComparison.Name"/>, with its
/// <see cref="AnalysisResult.Assessment"/>.
/// </param>
internal sealed record SiteModel(byte[] Global, AnalysisResult Result)
{
    /// <summary>The combined model's file; null if there is a <see cref="SiteAssessment.Reason"/> against one.</summary>
    public byte[]? Combined { get; init; }

    /// <summary>The file of the model from the site's rows alone; null without <see cref="Combined"/>.</summary>
    public byte[]? Own { get; init; }

    /// <summary>The file of the model with the site's own statistics, or of the one that the strategy has personalised.</summary>
    public byte[]? Personalised { get; init; }

    /// <summary>JSON that a later run needs to measure drift; null if the rows could not be read.</summary>
    public byte[]? ColumnRecord { get; init; }

    /// <summary>The line numbers of the rows that the run has held out.</summary>
    public long[] TestLines { get; init; } = [];

    public byte[] Recommended => Result.Assessment!.Recommended switch
    {
        SiteModelKind.Combined => Combined!,
        SiteModelKind.Own => Own!,
        SiteModelKind.Personalised => Personalised!,
        _ => Global,
    };
}

/// <summary>The model that a site has from an earlier run.</summary>
/// <param name="File">That run's <see cref="SiteModel.Recommended"/>.</param>
/// <param name="ColumnRecord">That run's <see cref="SiteModel.ColumnRecord"/>, if the site has it.</param>
/// <param name="Recall">Returns what the present rows are to that run.</param>
internal sealed record EarlierSiteModel(string Run, byte[] File, byte[]? ColumnRecord, Func<TestRowsOf, RowPast> Recall);
