using System.Text.Json.Nodes;

namespace FedActors.Sites.Disclosures;

/// <summary>What a site discloses about its table before a run. A node logs and sends it; a rehearsal passes it on.</summary>
internal static class TableRelease
{
    /// <summary>Returns the site's description, or null if it may disclose none.</summary>
    /// <param name="withSums">False if the site has declined to contribute column statistics to this run.</param>
    public static SiteTable? Describe(SiteRun part, bool withSums = true) =>
        DescribeWhole(part, withSums) is { } whole ? new OwnValues(part, whole).Withhold() : null;

    /// <summary>Returns the description with the site's part in the comparison of values.</summary>
    /// <inheritdoc cref="Describe" path="/param"/>
    public static SiteTable? DescribeAndCompare(SiteRun part, bool withSums, ValueExchange exchange, ValuePeers? peers)
    {
        // Only the comparison has changed if the site is asked again because of its peers.
        part.WholeTable = peers is null || part.WholeTable is null ? DescribeWhole(part, withSums) : part.WholeTable;
        if (part.WholeTable is not { } whole)
        {
            return null;
        }

        var own = new OwnValues(part, whole);
        ValueOffer? offer = exchange.Answer(own, peers, part.SharedValues);
        return own.Withhold() with { Offer = offer };
    }

    /// <summary>Returns the description before <see cref="OwnValues"/> has withheld anything. It must not be sent.</summary>
    /// <inheritdoc cref="Describe" path="/param"/>
    public static SiteTable? DescribeWhole(SiteRun part, bool withSums = true)
    {
        if (part.Data?.Private is { } own)
        {
            // Whether the rows are recognised depends on their values, and would leave without noise.
            RowMemory? memory = part.Data.Known is { } known ? known.Memory with { IsUnrecognised = false } : null;
            string[]? lacks = part.Description is { } run ? UnknownColumns.ListLacking(run.Data, own.Table.Offered) : null;
            return own.Statement with { Lacks = lacks, Memory = memory };
        }

        if (part.Data?.Study is { Table: var table, Stride: var stride })
        {
            return StudyDescription.Of(table, part.Rules.CellMin) with
            {
                Memory = part.Data.Known?.Memory,
                Stride = stride > 1 ? stride : null,
                Consent = part.Consent,
                IdleConsent = part.IdleConsent,
                FixedTerms = part is { Consent: null, IdleConsent: null } ? part.FixedTerms : null,
                WithholdsNewWords = part.Consent is not null && !part.Rules.Permissions.HasFlag(SitePermissions.NewCategories),
                Lacks = ListLacking(part, table.Options),
            };
        }

        if (DescribeForRounds(part, withSums) is not { } described)
        {
            return null;
        }

        described = part.Description?.Schema is { IsUncounted: true } stated ? StatedNames.Keep(described, stated) : described;
        return described with { SitesMin = FindSitesMin(part) };
    }

    /// <exception cref="MalformedInputException">The label has too many values to be described as classes.</exception>
    public static void RequireClasses(SiteRun part)
    {
        if (part.Data?.Rows?.Table is { Options: { IsRegression: false } options } table)
        {
            SchemaFit.RequireClasses(table.Profile, SchemaFit.Require(table.Profile, options.Label!), options);
        }
    }

    /// <summary>An open site below its threshold adds zeros. A node must not, because zeros hide nothing under masks.</summary>
    public static bool GivesSums(SiteRun part) =>
        (part.Data?.Rows?.Table.Profile.Rows ?? part.Data?.PicturesByClass?.Sum()) is { } rows
        && (part.IsOpen || rows >= part.Rules.RowsMin)
        && part.Description is not { AgreesOnColumns: false } && part.Rules.ExampleBudget is null
        && part.Rules.Policy?.PrivacyRequired is null or PrivacyUnit.None
        && part.Rules.Metrics.Allows(SiteMetrics.Columns | SiteMetrics.ColumnSums);

    /// <summary>Prepares the site's contribution to the column statistics.</summary>
    /// <param name="filled">Receives each contribution in readable form.</param>
    /// <exception cref="MalformedInputException">The site could not train with this schema.</exception>
    public static AddingTrainer SumColumns(SiteRun part, SchemaDraft agreed, Action<JsonObject>? filled = null)
    {
        SchemaDraft draft = agreed with { Schema = LocalSchema.Of(agreed.Schema, part) };
        (SiteRows? rows, int cellMin) = (part.Data!.Rows, part.Rules.RowsMin);
        TableProfile exact = rows is null ? ProfileImages(part.Data, draft.Schema) : ProfileRows(rows, draft.Schema);
        TableProfile profile = cellMin > 1 && rows is not null && part.Ledgers is { } ledgers
            ? ledgers.Rows(part.Options).Steady(rows.Fingerprints, exact)
            : exact;
        var layout = new ColumnLayout(draft);
        var sums = new ColumnSums(layout, profile, cellMin, part.Description?.Protection.IsMasked == true)
        {
            Source = rows, Exact = exact, PeopleMin = part.IsOpen ? null : part.Rules.CellMin,
        };
        return SumsRun.PartOf(layout, sums, filled);
    }

    private static TableProfile ProfileRows(SiteRows rows, Schema schema)
    {
        Table table = rows.Table.By(schema, isReadNext: false);

        // A site that would be unable to train with this schema must not influence the column scaling of the other sites.
        table.RequireFits(schema);
        return table.ProfileBy(schema);
    }

    /// <summary>Images are counted like a table that has only the label.</summary>
    private static TableProfile ProfileImages(RunData data, Schema schema)
    {
        CategoryCount[] classes =
            [.. data.Pictures!.Label.Classes.Zip(data.PicturesByClass!, (name, images) => new CategoryCount(name, images))];
        long all = classes.Sum(each => each.Count);
        var label = new ColumnProfile(schema.Label.Name, ColumnKind.Category)
        {
            Present = all, Missing = 0, Categories = classes,
        };
        return new() { Source = "the images", Rows = all, Columns = [label] };
    }

    private static SiteTable? DescribeForRounds(SiteRun part, bool withSums)
    {
        DataSetRules rules = part.Rules;
        if (!rules.DescribesTable || part.Description is { AgreesOnColumns: false })
        {
            return null;
        }

        if (part.Data is { Pictures: { } pictures } data)
        {
            return SiteTable.Of(pictures, data.PicturesByClass, data.StatesClasses, rules.CellMin) with
            {
                IsGrey = data.HasGreyPictures, GivesSums = withSums && GivesSums(part),
            };
        }

        if (part.Data?.Rows is not { } rows)
        {
            return null;
        }

        SiteTable table = SiteTable.Of(rows, rules.CellMin);
        return table with
        {
            GivesSums = withSums && GivesSums(part), Lacks = ListLacking(part, rows.Table.Options),
            RowsPerPerson = part.IsOpen ? null : table.RowsPerPerson,
            Memory = part.Data.Known is { Memory: var memory }
                ? memory with { HeldBackMax = HeldBackRows.Bound(part.Data.HeldBack, rules.CellMin) }
                : null,
            HasPeaks = withSums && GivesSums(part)
                && part.Description is { Protection: { IsMasked: false } or { FollowsQuorum: true }, Method.Model.Kind: var kind }
                && SiteTable.FindPeaks(rows, kind, rules.CellMin, rules.RowsMin),
        };
    }

    private static int? FindSitesMin(SiteRun part)
    {
        if (part.Description is not { } run)
        {
            return null;
        }

        int least = Math.Max(part.Rules.Policy?.CohortMin ?? 1, part.NeedsApproval ? run.Protection.UploadsMin : 1);
        return least > 1 ? least : null;
    }

    private static string[]? ListLacking(SiteRun part, TableOptions table) =>
        part.Description is { } run ? UnknownColumns.ListLacking(run.Data, table) : null;
}
