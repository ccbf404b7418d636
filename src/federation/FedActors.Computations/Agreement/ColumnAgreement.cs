namespace FedActors.Computations.Agreement;

/// <summary>What the sites' descriptions decide for training in rounds, on any host.</summary>
/// <param name="SeriesWarning">See <see cref="SiteTable.SeriesWarning"/>.</param>
internal sealed record ColumnAgreement(SchemaDraft Draft, SiteChecks Checks, string? SeriesWarning)
{
    /// <param name="sites">At least one.</param>
    /// <exception cref="AgreementException">The tables are incompatible with each other or with the model.</exception>
    public static ColumnAgreement Reach(FederationOptions run, IReadOnlyList<(string Site, SiteTable Table)> sites)
    {
        SchemaDraft draft = new SchemaMerge([.. sites], run.Data.StatedSchema ?? run.Data.Schema).Run();
        draft = draft with { Schema = SchemaOrder.Arrange(AddLevels(draft.Schema, run), run) };
        bool mayBeGrey = run.Data.StatedSchema is null && sites.All(site => site.Table.IsGrey);
        draft = mayBeGrey ? draft with { Schema = KeepGrey(draft.Schema, run) } : draft;
        ModelFit.Require(run, draft.Schema);

        SiteTable[] tables = [.. sites.Select(site => site.Table)];
        UnknownColumns.Require(run, tables, [.. draft.Schema.Columns.Select(column => column.Name)]);
        Schema marked = UnnamedWords.Mark(draft.Schema, tables);
        draft = draft with
        {
            Schema = marked,
            Stated = run.Data.StatedSchema,
            ScarceWithoutSums =
                UnnamedWords.AddNumbers(marked, tables, ScarceRows.NeedsCaps(run.Model, run.Data.StatedSchema is not null)),
            Notes = [.. draft.Notes, .. KindAgreement.WarnOfUndeclared(run, tables)],
        };
        bool sharesHoldOut = run.Data is { Split: SplitKind.Shared, TimeColumn: null };
        Finding[] findings =
        [
            .. draft.Findings,
            .. sharesHoldOut ? SiteHoldOut.FindCopies(sites) : [],
            .. RowMemory.Check(sites),
            .. Finding.ClippedValues.Find(
                [.. sites.Where(site => site.Table.HasPeaks).Select(site => site.Site).Order(StringComparer.Ordinal)], []),
        ];
        SiteChecks checks = SiteChecks.Collect(sites) with { OnTables = findings };
        AgreementException.RequireAnswers(checks.ListFindings(draft.Schema), checks.Confirmations);
        SeriesAgreement.RequireChoice(run, tables);
        return new(draft, checks, SiteTable.SeriesWarning(tables));
    }

    /// <summary>Returns the warning for sites that have a table but do not describe it, if no other site does.</summary>
    public static string ExplainPositions(IEnumerable<string> sites) =>
        $"{string.Join(", ", sites)}: the site's policy does not allow disclosing column names, so columns are matched by "
        + "position (see data.declared) and a wrong column order cannot be detected. Each site scales its columns using only "
        + "its own rows. Add \"columns\" and \"column-sums\" to node.policy.metrics, or set data.schema in the run file";

    private static Schema KeepGrey(Schema schema, FederationOptions run)
    {
        Schema grey = schema with { Picture = schema.Picture is { } shape ? shape with { Channels = 1 } : null };
        return ImageChannels.AllowGrey(run, InputShape.Of(grey)) ? grey : schema;
    }

    /// <summary>Keeps the shape of a network whose inputs were counted over sites that may now be absent.</summary>
    private static Schema AddLevels(Schema schema, FederationOptions run)
    {
        if (run.Data is not { Request.Table: { } table, Schema: null or { IsPart: true } })
        {
            return schema;
        }

        IReadOnlyList<string> Unite(string name, IReadOnlyList<string> found) =>
            table.Find(name)?.Levels is { } stored ? [.. stored.Concat(found).DistinctBy(CategoryKey.Of)] : found;
        SchemaLabel label = schema.Label;
        bool hasOpenClasses = label is { IsClass: true, IsYesNo: false } && run.Data.Schema is null;
        return schema with
        {
            Columns = [.. schema.Columns.Select(column => column.Kind == ColumnKind.Category
                ? column with { Categories = Unite(column.Name, column.Categories) } : column)],
            Label = hasOpenClasses ? label with { Classes = Unite(label.Name, label.Classes) } : label,
        };
    }
}
