namespace FedActors.Seed.Tabular.Briefs;

/// <summary>The stages of the module's steps.</summary>
internal abstract record TableStage(string Run) : Stage(Run)
{
    /// <summary>Each site describes its table, and then waits for the others.</summary>
    /// <param name="IsMasked">Whether the run will use secure aggregation, so that nodes can prepare.</param>
    /// <param name="IsAgain">Whether the sites have already described their tables for this run.</param>
    public sealed record Describing(string Run, bool IsMasked = false, bool IsAgain = false) : TableStage(Run);

    /// <summary>The run cannot begin until a site or an operator has mended the conflict.</summary>
    public sealed record InConflict(string Run, string Conflict) : TableStage(Run);

    public sealed record SummingColumns(string Run, SchemaDraft Draft) : TableStage(Run);

    /// <param name="Added">The words that the schema has gained during training; null for none.</param>
    public sealed record TrainingOnColumns(FederationOptions Options, AgreedColumns Columns, IReadOnlyList<AddedWord>? Added)
        : TableStage(Options.Name);

    /// <param name="Columns">Null if the run needs no agreement.</param>
    public sealed record TrainingFold(FederationOptions Options, AgreedColumns? Columns) : TableStage(Options.Name);

    public sealed record ScoringFolds(FederationOptions Options, AgreedColumns? Columns, Study Study) : TableStage(Options.Name);

    public sealed record Computing(string Run, Study Study, IReadOnlyList<SiteEvidence>? Evidence, IReadOnlyList<string>? LeftOut)
        : TableStage(Run);

    /// <summary>A region's sites answer the parent's queries.</summary>
    public sealed record ComputingInRegion(string Run, IReadOnlyList<string> Sites, bool IsMasked, RegionPlacement Region)
        : TableStage(Run);

    /// <summary>Each site evaluates the last model, and reports that it has done so.</summary>
    public sealed record Evaluating(string Run) : TableStage(Run);

    public sealed record AddingScores(string Run, bool IsOfMetricsOnly, bool HasFourthPowers) : TableStage(Run);

    /// <summary>A region passes its parent's announcement on.</summary>
    public sealed record Relayed(RunBrief Brief) : TableStage(Brief.Run);
}
