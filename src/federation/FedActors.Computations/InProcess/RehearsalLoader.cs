namespace FedActors.Computations.InProcess;

/// <summary>
/// Reads each site's own table or images in one process, in the steps of a cluster: describe, merge, sum the columns, and read
/// with the agreed schema.
/// </summary>
internal static class RehearsalLoader
{
    /// <exception cref="MalformedInputException">A site's data are missing or damaged, or do not fit the others.</exception>
    public static SiteExamples Load(FederationOptions run)
    {
        List<OpenSite> sites = [];
        try
        {
            foreach (RehearsedSite site in run.Rehearsed)
            {
                sites.Add(new OpenSite(site, run.Data));
            }

            SchemaDraft? draft = run.SitesAgreeOnColumns ? Merge(run, sites) : null;
            Schema? schema = draft is null ? run.Data.Schema : Scale(draft, sites, run.Run.Encryption is not null);
            SiteExamples joined = Join([.. sites.Select(site => site.Name)], [.. sites.Select(site => site.Read(schema))], draft);
            return joined with { Schema = joined.Schema?.Deriving(run.Data.Request.Derive) };
        }
        catch (AgreementException error)
        {
            throw new MalformedInputException($"run {run.Name}", error.Message);
        }
        finally
        {
            sites.ForEach(site => site.Dispose());
        }
    }

    private static SchemaDraft Merge(FederationOptions run, List<OpenSite> sites)
    {
        SchemaDraft draft = new SchemaMerge([.. sites.Select(site => (site.Name, site.Describe()))], run.Data.Schema).Run();
        draft = draft with { Schema = SchemaOrder.Arrange(draft.Schema, run) };
        ModelFit.Require(run, draft.Schema);
        return draft;
    }

    private static Schema Scale(SchemaDraft draft, List<OpenSite> sites, bool isMasked)
    {
        if (draft.Schema.Picture is not null)
        {
            return draft.Schema;
        }

        var layout = new ColumnLayout(draft);
        ColumnSums[] sums = [.. sites.Select(site => site.SumColumns(draft, isMasked))];
        float[] totals = new float[layout.Length], part = new float[layout.Length];
        for (int round = 1; round <= ColumnLayout.Rounds; round++)
        {
            float[] before = [.. totals];
            foreach (ColumnSums site in sums)
            {
                site.Fill(round, before, part);
                System.Numerics.Tensors.TensorPrimitives.Add(totals, part, totals);
            }
        }

        int cellMin = sites.Max(site => site.CellMin);
        return FederationStatistics.Of(layout, totals, cellMin, cellMin).Complete(draft.Schema);
    }

    private static SiteExamples Join(string[] names, SiteExamples[] sites, SchemaDraft? draft)
    {
        ExampleSet[] train = [.. sites.Select(site => site.Train[0])], test = [.. sites.Select(site => site.Test)];
        if (train.DistinctBy(own => (own.FeatureCount, own.ClassCount)).Count() > 1)
        {
            throw new AgreementException("the sites' data give different numbers of features or classes, and a private run "
                + "cannot agree on them. State them in data.schema.");
        }

        // A site without data.csv.group has one group for each row.
        static int[] Number(ExampleSet rows) => [.. Enumerable.Range(0, rows.Count)];
        bool hasGroups = sites.Any(site => site.Groups is not null);
        int[][] testGroups = [.. sites.Select(site => site.HeldOutGroups?.Pooled ?? Number(site.Test))];
        int[] pooledGroups = [.. testGroups.SelectMany((groups, site) => groups.Select(group => (group * sites.Length) + site))];
        return new SiteExamples(train, SiteSets.Pool(test), test, sites[0].ClassNames)
        {
            Schema = sites[0].Schema,
            Names = names,
            OwnRows = [.. sites.SelectMany((site, number) => site.OwnRows.Select(rows => rows with { Site = names[number] }))],
            AgreedFindings = draft?.Findings ?? [],
            CopiedTables = [.. names.Where((_, site) => sites[site].CopiedTables.Count > 0)],
            SeriesColumn = sites.Select(site => site.SeriesColumn).FirstOrDefault(column => column is not null),
            TestKeys = [.. test.SelectMany((rows, site) => Enumerable.Repeat(names[site], rows.Count))],
            Groups = hasGroups ? [.. sites.Select(site => site.Groups?[0] ?? Number(site.Train[0]))] : null,
            HeldOutGroups = hasGroups ? (pooledGroups, testGroups) : null,
            Notes =
            [
                .. sites.SelectMany((site, number) => site.Notes.Select(note => $"{names[number]}: {note.Trim()}")),
                .. (draft?.Notes ?? []).Select(note => $"warning: {note}"),
            ],
        };
    }

    /// <summary>One site's data, as its node opens them for the run.</summary>
    private sealed class OpenSite(RehearsedSite site, DataOptions asked) : IDisposable
    {
        private readonly SiteRows? _rows = site.Own.Data.IsTable ? OpenTable(site.Own.Data, asked).Retain() : null;

        public string Name => site.Name;

        public int CellMin => site.Rules.CellMin;

        public SiteTable Describe()
        {
            if (_rows is not null)
            {
                return SiteTable.Of(_rows, CellMin);
            }

            (string folder, ImageOptions images) = (ImageLoader.DirectoryOf(site.Own.Data), ImageLoader.OptionsOf(site.Own.Data));
            return SiteTable.Of(LabelledImages.Look(folder, images), LabelledImages.CountByClass(folder, images), CellMin);
        }

        public ColumnSums SumColumns(SchemaDraft draft, bool isMasked)
        {
            Schema own = Localise(draft.Schema);
            Table table = _rows!.Table.By(own, isReadNext: false);
            table.RequireFits(own);
            return new ColumnSums(new ColumnLayout(draft with { Schema = own }), table.ProfileBy(own), CellMin, isMasked);
        }

        public SiteExamples Read(Schema? agreed)
        {
            (DataOptions own, DataRequest request) = (site.Own.Data, asked.RequestForSites);
            DataOptions data = _rows?.Data ?? own with
            {
                Request = own.Request with { TestShare = request.TestShare ?? own.Request.TestShare },
                Split = request.Shuffled == true ? SplitKind.Shuffled : own.Split,
            };
            data = data with { AgreedSchema = agreed is null ? null : Localise(agreed) };
            return ExampleLoader.Load(site.Own with { Data = data }, dataDirectory: null);
        }

        public void Dispose() => _rows?.Dispose();

        private static SiteRows OpenTable(DataOptions own, DataOptions asked)
        {
            DataRequest request = asked.RequestForSites;
            bool lacksLabel = (request.Label ?? own.Label) is null;
            return SiteRows.Open(own, lacksLabel ? request with { Label = asked.Schema?.Label.Name } : request);
        }

        private Schema Localise(Schema agreed) =>
            _rows is null ? agreed : agreed with { Label = SiteTable.LabelOf(agreed.Label, _rows, CellMin) };
    }
}
