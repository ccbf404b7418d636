using FedActors.Analyses.SiteModels;

namespace FedActors.Configuration.Tabular;

/// <summary>Reads a table from a file or a database, and divides its rows among the sites.</summary>
internal sealed class TableSource : IExampleSource
{
    /// <summary>The sources that the module registers.</summary>
    public static IReadOnlyList<IExampleSource> All { get; } = [new TableSource(), new CountedImageSource()];

    public IReadOnlyList<DataSource> Kinds { get; } = [DataSource.Csv, DataSource.Sql];

    public (string Place, string Holder) LocateLabels(FederationOptions run, string? dataDirectory) => (
        run.Data.Source == DataSource.Csv ? run.Data.Csv.PathIn(dataDirectory) : "data.source = sql",
        $"column \"{run.Data.Label}\" has");

    public SiteExamples Load(FederationOptions run, string? dataDirectory) => Read(run, dataDirectory);

    private static TableExamples Read(FederationOptions options, string? dataDirectory)
    {
        using SiteRows? opened = options.Data.Rows is null ? SiteRows.OpenLocal(options.Data, dataDirectory).Retain() : null;
        SiteRows selected = options.Data.Rows ?? opened!;
        CsvOptions csv = opened?.Data.Csv ?? options.Data.Csv;
        Schema? given = options.Data.SchemaInForce;
        Table table = selected.Table;
        if (given is not null)
        {
            given.RequireOrder(options.Data.ColumnOrder);
            selected.RequireOffered(given, isOfRun: opened is null);
            table = table.By(given, isReadNext: true);
        }

        TableOptions said = table.Options;

        // A hand-written schema usually has no scaling parameters, so they are fitted to the data here. The schema is used
        // unchanged if the sites agreed on it or the initial model was trained with it.
        bool isFitted = given is null || (options.Data.AgreedSchema is null && options.Model.From is null && !given.IsScaled);
        Schema schema = given is null
            ? (SchemaFit.Of(table.Profile, said) is var found && csv.KeepsOrder ? found : found.ByName())
                .InOrder(options.Data.ColumnOrder)
            : (isFitted ? OwnScale.Of(given, table.Profile) : given) with { MissingWords = said.MissingWords ?? [] };
        FitThreshold fit = ChooseThreshold(options, selected);
        if (!isFitted && fit.Applies)
        {
            schema = PooledTable.SkipRareClasses(schema, table, selected.People.RowsMin(fit.PeopleMin));
        }

        TableRows rows = isFitted ? table.ReadRaw(schema) : table.Read(schema);
        bool isNew = isFitted || options is { Data.AgreedSchema: null, Model.From: null };
        PooledTable? pooled = isNew && fit.Applies ? new PooledTable(schema, rows, fit) : null;

        // With example-privacy, noise protects what is fitted, and no exact count may decide which rows train.
        bool isPrivate = options.Run.Local.ExamplePrivacy is not null;
        string[] classesOfFew = pooled is null || isPrivate ? [] : pooled.CheckClasses(table.Profile.Source);
        if (given is null && pooled?.WithholdWords(said, classesOfFew) is { } withheld)
        {
            (schema, rows) = (withheld, table.ReadRaw(withheld));
            pooled = new PooledTable(schema, rows, fit);
        }

        TimeSplit? time = selected.TimesOf(rows.Lines) is { } times ? new(times, selected.PeopleOf([.. rows.Lines])) : null;
        (int[] test, int[] train) = options.Data.Split switch
        {
            _ when time is not null => Latest(rows, time, csv.TestShare, options.Partition.Kind),
            SplitKind.Shared => HoldOut.Divide(FindSides(options, selected, rows)),
            SplitKind.Shuffled => Shuffled(rows, csv.TestShare, options.Seed),
            _ => TestSplit.Sides(selected.AreTestRows(rows.Lines, csv.TestShare, options.Seed)),
        };
        (int[][] trained, int[][] kept) = Divide(options, rows, train);
        for (int site = 0; time is not null && site < trained.Length; site++)
        {
            (trained[site], kept[site]) = time.Divide([.. trained[site], .. kept[site]], options.Partition.TestShare);
        }

        int[] training = [.. trained.SelectMany(held => held).Order()];
        Dictionary<int, (float, float)>? bounds = pooled?.FindBounds(training);
        if (pooled is not null && !isPrivate)
        {
            schema = schema with { Scarce = pooled.FindScarce(bounds!, options.Model, isScaled: !isFitted) };
        }

        if (isFitted)
        {
            bool isOwn = options.Model.IsKnownToSites;
            (schema, rows) = TableScale.Fit(
                isOwn ? AddSlots(schema, table) : schema, rows, training, csv.Standardise, unitesVectors: isOwn, bounds);
        }

        if (schema.Scarce is { } scarce && !isPrivate)
        {
            People people = EncodedPeople.FindGroups(rows);
            people = fit.Applies ? fit.SelectPeople(people, rows.Examples.Count) : people;
            var hidden = new ScarceRows(schema, scarce, rows, people);
            hidden.ReplaceLevels(isDense: !options.Model.IsOfProcess);
            hidden.ReplaceNumbers(training);
            bool[] isDropped = hidden.FindDroppedClasses();
            int[] Keep(int[] held) => isDropped is [] ? held : Array.FindAll(held, row => !isDropped[rows.Examples.Labels[row]]);
            (trained, kept, test) = (Array.ConvertAll(trained, Keep), Array.ConvertAll(kept, Keep), Keep(test));
        }

        ExampleSet RowsOf(int[] held)
        {
            ExampleSet examples = rows.Examples.Subset(held);
            examples.FirstFeatures = given?.FirstFeatures;
            return examples;
        }

        int[] GroupsOf(int[] held) => Array.ConvertAll(held, row => rows.Groups![row]);
        bool isTested = csv.TestShare > 0 || options.Partition.TestShare > 0;
        string[] clipped = ClippingCheck.ListClipped(schema, table, options.Model.Kind);
        var loaded = new TableExamples([.. trained.Select(RowsOf)],
            RowsOf(test), [.. kept.Select(RowsOf)], schema.Label.IsClass ? schema.Label.Classes : null)
        {
            Schema = schema.Deriving(options.Data.Request.Derive),
            Groups = rows.Groups is { } groups ? [.. trained.Select(held => Array.ConvertAll(held, row => groups[row]))] : null,
            HeldOutGroups = rows.Groups is null ? null : (GroupsOf(test), Array.ConvertAll(kept, GroupsOf)),
            TestKeys = rows.Keys is null ? null : Array.ConvertAll(test, row => rows.Keys[row]),
            Names = rows.Keys is { } keys && trained.Select(held => held.Select(row => keys[row]).Distinct().ToArray()).ToArray() is var own
                && own.All(site => site.Length == 1) && own.DistinctBy(site => site[0]).Count() == own.Length ? [.. own.Select(site => site[0])] : null,
            SeriesColumn = selected.SeriesColumn, HasSeriesDates = selected.HasSeriesDates,
            Warnings = selected.Warnings,
            ClippedColumns = clipped,
            ScarceClasses = ScarceClasses.Report(schema.Label, classesOfFew, fit),
            CopiedTables = options.Data.Split == SplitKind.Shared && selected.TestsOnCopies
                ? [Path.GetFileName(table.Profile.Source)]
                : [],
            Notes =
            [
                .. TableSummary.Of(table.Profile, schema, rows), .. opened?.Notes ?? [],
                .. options.Partition.WarnOfKey(csv.Table.Key, options.Data.Centres),
                .. isTested ? OfGroups(table, rows, test) : [],

                // Only the node's log gets this, so it holds under masks too.
                .. Finding.ClippedValues.Find([], options.Site is null ? [] : clipped)
                    .Select(own => $"warning: {own.Describe()}"),
            ],
        };

        // The test rows are those of SiteExamples.OwnTestOf.
        ILookup<string?, int> bySite = test.Where(_ => loaded.Names is not null).ToLookup(row => rows.Keys?[row]);
        OwnRows ListRows(int[] held, int site)
        {
            IEnumerable<int> part = trained.Length == 1 ? test : bySite[loaded.Names?[site]];
            HashSet<int> tested = [.. kept[site] is [] ? part : kept[site]];
            int[] all = [.. held.Union(tested).Order()];
            return new(loaded.Names?[site] ?? $"site {site}", selected, Array.ConvertAll(all, row => rows.Lines[row]),
                Array.ConvertAll(all, row => tested.Contains(row) ? Side.Test : Side.Training));
        }

        return loaded with { OwnRows = [.. trained.Select(ListRows)] };
    }

    /// <summary>A site's table has no threshold here, because the agreed schema says what is scarce.</summary>
    private static FitThreshold ChooseThreshold(FederationOptions options, SiteRows rows) => options.Data.HoldsAllSites
        ? FitThreshold.ForAuthor(options.Data.CellMin, rows.People.All, rows.People.RowsMax)
        : new FitThreshold(PeopleMin: 1);

    private static Schema AddSlots(Schema schema, Table table) => schema with
    {
        Columns = [.. schema.Columns.Select(each => each with { Slot = each.Slot ?? table.FindSupplied(each.Name)?.Slot })],
    };

    private static Side[] FindSides(FederationOptions options, SiteRows selected, TableRows rows)
    {
        bool namesSites =
            options.Partition.Kind == PartitionKind.Natural && rows.Keys?.Distinct().Count() == options.Data.Centres;
        Side[] sides = selected.SettledSides ?? selected.DrawSides(namesSites ? selected.Table.Options.Key : null);
        return [.. rows.Lines.Select(line => sides[Array.BinarySearch(selected.Table.Lines, line)])];
    }

    /// <summary>Holds out the latest rows. If a key column names the sites, each holds out its own, as on a cluster.</summary>
    private static (int[] Test, int[] Train) Latest(TableRows rows, TimeSplit time, double share, PartitionKind partition)
    {
        int[] all = [.. Enumerable.Range(0, rows.Examples.Count)];
        HashSet<int> latest = [.. all.GroupBy(row => partition == PartitionKind.Natural ? rows.Keys?[row] : null)
            .SelectMany(site => time.Divide(site, share).Latest).Select(UnitOf)];
        return TestSplit.Sides(Array.ConvertAll(all, row => latest.Contains(UnitOf(row))));

        int UnitOf(int row) => rows.Groups?[row] ?? row;
    }

    private static (int[] Test, int[] Train) Shuffled(TableRows rows, double testShare, ulong seed)
    {
        if (rows.Groups is not { } groups)
        {
            return TestDraw.Of(rows.Examples.Count, testShare, seed);
        }

        HashSet<int> tested = [.. TestDraw.Of(groups.Max() + 1, testShare, seed).Test];
        ILookup<bool, int> sides = Enumerable.Range(0, groups.Count).ToLookup(row => tested.Contains(groups[row]));
        return ([.. sides[true]], [.. sides[false]]);
    }

    /// <summary>Divides the rows among the sites. Rows with the same group and the same key are kept together.</summary>
    private static (int[][] Trained, int[][] Kept) Divide(FederationOptions options, TableRows rows, int[] train)
    {
        int[][]? together = rows.Groups is { } groups ? [.. train.GroupBy(row => (groups[row], rows.Keys?[row])).Select(group => group.ToArray())] : null;
        int[] dealt = together is null ? train : [.. together.Select(group => group[0])];
        string[]? keys = rows.Keys is null ? null : [.. dealt.Select(row => rows.Keys[row])];
        (int[][] trained, int[][] kept) = ExampleDivision.Divide(options, rows.Examples.IsClassification
            ? PartitionInput.Labelled([.. dealt.Select(row => rows.Examples.Labels[row])], rows.Examples.ClassCount, keys)
            : PartitionInput.Unlabelled(dealt.Length, keys));
        return ([.. trained.Select(RowsOf)], [.. kept.Select(RowsOf)]);

        int[] RowsOf(int[] held) => together is null ? [.. held.Select(i => train[i])] : [.. held.SelectMany(i => together[i]).Order()];
    }

    private static IEnumerable<string> OfGroups(Table table, TableRows rows, int[] test) => rows.Groups is { } groups
        ? [$"rows with the same \"{table.Options.Group}\" stay together: {test.DistinctBy(row => groups[row]).Count()} of "
            + $"{groups.Max() + 1} groups are held out for testing, with {Figures.Count(test.Length, "row")}"]
        : table.Profile.Columns.Where(column => column is { RepeatsPersons: true, PassedOver: not null, MayHoldCodes: false })
            .Take(1).Select(column =>
            $"several rows have the same \"{column.Name}\": the same people may appear in both the training and the test data, "
            + $"so test scores may be too optimistic. Set data.csv.group = \"{column.Name}\" to keep each person's rows "
            + "together");
}
