namespace FedActors.Cli.Local;

/// <summary>Keeps codes of people out of the first run of <c>init</c>, and says what that run makes public.</summary>
internal static class InitDisclosure
{
    public const string SingleSiteReason = $"the sites share hardly any value, so {PersonCodes.LevelsReason}";

    /// <summary>Finds the columns that look like people only when the files are compared, which no site can do.</summary>
    public static string[] CompareSites(IEnumerable<InitTable> tables) =>
    [
        .. from column in tables.SelectMany(table => table.Guessed)
           group column by Wording.Key(column.Name) into same
           where PersonCodes.AreOfSingleSites([.. same.Select(column => column.Words!)])
           select same.First().Name,
    ];

    /// <summary>Warns of the columns of an exact run that may hold codes, and leaves out those that no site would.</summary>
    public static void SkipCodes(InitPlan plan, IReadOnlyList<InitTable> tables)
    {
        if (!plan.HasRun || plan.Run.Data.Schema is { IsPart: false } || plan.Run.Model.From is not null)
        {
            return;
        }

        string[] compared = CompareSites(tables);
        ErrorLine.Warn(tables.SelectMany(table => table.Codes).Select(column => (column.Name, Reason: column.PassedOver!))
            .Concat(compared.Select(name => (Name: name, Reason: SingleSiteReason))).DistinctBy(each => Wording.Key(each.Name))
            .Select(each => DescribeSkipped(each.Name, each.Reason, mayHoldCodes: true)));
        if (compared is not [])
        {
            IEnumerable<string> ignored = plan.Run.Data.Request.Ignored.Concat(compared);
            plan.Add($"data.ignored=[{string.Join(", ", ignored.Select(HoconText.Quoted))}]");
        }
    }

    public static string DescribeSkipped(string column, string reason, bool mayHoldCodes)
    {
        (string skipped, string name) = ($"column \"{column}\" is skipped: {reason}.", HoconText.Quoted(column));
        return mayHoldCodes ? $"{skipped} With init, add --set 'data.csv.group={name}' or --set 'SETTING=[{name}]'." : skipped;
    }

    public static IEnumerable<string> Describe(InitPlan plan, IReadOnlyList<InitTable> tables)
    {
        if (!plan.UsesSiteData)
        {
            return [];
        }

        string[] names = [.. PublicNames.OfColumns([.. ListColumns(plan, tables)]).Lines.Select(line => $"  {SafeText.Line(line)}")];
        return names is [] ? [DescribePerson(plan)] : ["The run makes these names public:", .. names, DescribePerson(plan)];
    }

    private static IEnumerable<StudyColumn> ListColumns(InitPlan plan, IReadOnlyList<InitTable> tables)
    {
        if (plan.Run.PrivateStudy() is { } study)
        {
            return study.Columns.Where(column => !plan.HasImages || column.Levels is not null);
        }

        IEnumerable<SiteColumn> columns = plan.Run.Data.Schema is { } schema ? ListDeclared(schema) : [];
        if (plan.HasRun && (plan.Run.Study is not null || plan.Run.SitesAgreeOnColumns))
        {
            columns = columns.Concat(tables.SelectMany(table => table.Disclosed));
        }

        return from column in columns
               where column is { IsText: false, IsEmpty: false } && !DataRequest.Names(plan.Run.Data.Request.Ignored, column.Name)
               group column by Wording.Key(column.Name) into same
               let levels = same.SelectMany(column => column.Words ?? []).DistinctBy(CategoryKey.Of).ToArray()
               select new StudyColumn(same.First().Name, levels is [] ? null : levels);
    }

    private static IEnumerable<SiteColumn> ListDeclared(Schema schema) => schema.Columns.Prepend(schema.Label.AsColumn())
        .Select(column => new SiteColumn(column.Name, column.Kind) { Words = column.HasCategories ? column.Categories : null });

    private static string DescribePerson(InitPlan plan)
    {
        if (plan.HasImages)
        {
            return "Each image counts as one person.";
        }

        return plan.NodeOf(plan.Sites[0]).Federation.Data.Csv.Table.Group is { } group
            ? $"A site's rows with the same \"{group}\" count as one person."
            : "Each row counts as one person. If a person can have several rows, add --set data.csv.group=COLUMN.";
    }
}
