using FedActors.Analyses.SiteModels;

namespace FedActors.Configuration.Tabular;

/// <summary>Examples that were read from tables, or by sites that agreed on a schema, with what was found on the way.</summary>
internal sealed record TableExamples(
    IReadOnlyList<ExampleSet> Train, ExampleSet Test, IReadOnlyList<ExampleSet> LocalTest, IReadOnlyList<string>? ClassNames)
    : SiteExamples(Train, Test, LocalTest, ClassNames)
{
    /// <inheritdoc cref="SiteRows.SeriesColumn"/>
    public string? SeriesColumn { get; init; }

    /// <inheritdoc cref="SiteRows.HasSeriesDates"/>
    public bool HasSeriesDates { get; init; }

    public RowWarnings Warnings { get; init; } = RowWarnings.None;

    /// <summary>See <see cref="ClippingCheck"/>. They are known only where the table is.</summary>
    public IReadOnlyList<string> ClippedColumns { get; init; } = [];

    /// <summary>What was found while the sites agreed on their columns; null if they have not described them.</summary>
    public IReadOnlyList<Finding>? AgreedFindings { get; init; }

    /// <summary>What the sites have confirmed in their descriptions; null for nothing.</summary>
    public Confirmation[]? AgreedConfirmations { get; init; }

    /// <summary>The sites or files for which <see cref="SiteRows.TestsOnCopies"/> holds.</summary>
    public IReadOnlyList<string> CopiedTables { get; init; } = [];

    /// <summary>Each site's rows in its table; empty if there is no table.</summary>
    public IReadOnlyList<OwnRows> OwnRows { get; init; } = [];

    public override IReadOnlyList<string> Lines =>
        [.. base.Lines, .. Warnings.ToNotes().Concat(SeriesWarning is { } series ? [$"warning: {series}"] : [])];

    public override string? SeriesWarning => SeriesColumn is { } column ? TimeSeries.Warning(column) : null;

    /// <exception cref="MalformedInputException">The tables raise a question that their settings do not answer.</exception>
    public override Finding[] CheckData(FederationOptions run)
    {
        Finding[] doubts = AgreedFindings is null ? [.. FindOtherUnits(), .. Finding.CopiedRows.Find(CopiedTables)] : [];
        if (Finding.Ask(Finding.DropAnswered(doubts, ListConfirmations(run))) is { } question)
        {
            throw new MalformedInputException($"run {run.Name}", question);
        }

        if (run.Data.AsksAboutSeries && HasSeriesDates && AgreedFindings is null)
        {
            throw new MalformedInputException($"run {run.Name}", TimeSeries.Ask(SeriesColumn!));
        }

        return
        [
            .. AgreedFindings ?? Finding.ClippedValues.Find([], ClippedColumns),
            .. ScarceClasses,
            .. RunSplit.ForRounds(run, HasGroups).FindSeenRows(),
        ];
    }

    public override Confirmation[]? ListConfirmations(FederationOptions run) =>
        AgreedFindings is null ? run.Data.Csv.Table.ListConfirmations() : AgreedConfirmations;

    public override string[] DescribeSplit(FederationOptions run) => RunSplit.DescribeAssumption(run, HasGroups);

    /// <summary>A saved network may have pretrained weights, which depend on the order of its inputs.</summary>
    public override string[] DescribeOrder(FederationOptions run) =>
        run is { Model.Kind: ModelKind.Module or ModelKind.Torchscript, Data.ColumnOrder: [] } && Schema?.Columns.Count > 1
            ? [$"the network receives {Quote.List([.. Schema.Columns.Select(column => column.Name)])} in this order; a run "
                + "can state another in data.column-order"]
            : [];

    public override ModelCard AddTo(ModelCard card, FederationOptions run) =>
        base.AddTo(card, run) with { Split = Schema is { Picture: null } ? RunSplit.ForRounds(run, HasGroups).Recorded : null };

    /// <summary>Compares the units of real sites. The parts of an artificial partition cannot differ in them.</summary>
    private Finding[] FindOtherUnits() => Schema is not { } schema || Names is not { Count: > 1 } ? [] : UnitCheck.Find(
        Names.Zip(Train, (name, rows) => (name, UnitCheck.MeasureMagnitudes(schema, rows))),
        schema.Columns.Select(each => each.Name));
}
