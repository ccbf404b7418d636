namespace FedActors.Cli.Local;

/// <summary>Keeps codes of people out of the runs of <c>init</c>, and says what the first makes public.</summary>
internal static class InitDisclosure
{
    /// <summary>Finds the columns that look like people only when the files are compared, which no site can do.</summary>
    public static string[] CompareSites(IReadOnlyList<InitTable> tables) =>
    [
        .. from column in tables.SelectMany(table => table.Guessed)
           group column by Wording.Key(column.Name) into same
           where PersonCodes.AreOfSingleSites([.. same.Select(column => column.Levels)])
               || tables.SelectMany(table => table.Skipped).Any(each => each.MayHoldCodes && Wording.Key(each.Name) == same.Key)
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
        ErrorLine.Warn(WarnOfSkipped(tables, compared));

        // A node refuses to ignore a column that it lacks.
        ILookup<bool, string> isEverywhere = compared.ToLookup(name => plan.Sites.Count == tables.Count(
            table => table.Description.Find(name) is not null));
        if (isEverywhere.Contains(true))
        {
            plan.Withhold(isEverywhere[true]);
        }

        if (isEverywhere.Contains(false))
        {
            IEnumerable<string> ignored = plan.Run.Data.Request.Ignored.Concat(isEverywhere[false]);
            plan.Add($"data.ignored=[{string.Join(", ", ignored.Select(HoconText.Quoted))}]");
        }
    }

    /// <summary>Returns the columns that may hold codes, each with the options that say what it is.</summary>
    /// <param name="compared">The result of <see cref="CompareSites"/>.</param>
    public static IEnumerable<(string Name, string Reason)> ListSkipped(IEnumerable<InitTable> tables, string[] compared)
    {
        static (string Name, string Reason) Advise(string name, string reason, ColumnKind kind) => (name,
            $"{reason}. With init, add --set 'data.csv.group={HoconText.Quoted(name)}' or "
            + $"--set 'data.csv.{(kind == ColumnKind.Number ? "numeric" : "categorical")}=[{HoconText.Quoted(name)}]' "
            + "(one list for all such columns)");
        return tables.SelectMany(table => table.Skipped).Where(column => column.MayHoldCodes)
            .Select(column => Advise(column.Name, column.PassedOver!, column.Kind))
            .Concat(compared.Select(
                name => Advise(name, PersonCodes.OfSingleSites.Explain(ColumnKind.Category), ColumnKind.Category)))
            .DistinctBy(each => Wording.Key(each.Name));
    }

    public static IEnumerable<string> Describe(InitPlan plan, IReadOnlyList<InitTable> tables, bool isBrief)
    {
        if (!plan.UsesSiteData)
        {
            return [];
        }

        StudyColumn[] columns = [.. ListColumns(plan, tables)];
        string[] markers = [.. tables.SelectMany(table => table.Description.MissingWords ?? []).Except([""])];
        string person = DescribePerson(plan, tables);
        if (isBrief && columns is not [])
        {
            return [SummariseNames(columns, hasMarkers: markers is not []), person];
        }

        string[] names = [.. PublicNames.OfColumns(columns).Lines.Select(line => $"  {SafeText.Line(line)}")];
        names = markers is [] ? names : [.. names, $"  markers of missing values: {SafeText.Line(Cells.List(markers))}"];
        return names is [] ? [person] : ["The run makes these names public:", .. names, person];
    }

    /// <summary>Names each column whose values become public, because one of them may be sensitive.</summary>
    private static string SummariseNames(StudyColumn[] columns, bool hasMarkers)
    {
        string categories = string.Join(", ", columns.Where(column => column.Levels is not null).Select(column => column.Name));
        return SafeText.Line($"The run makes public the names of {Figures.Count(columns.Length, "column")}"
            + (hasMarkers ? " and the markers of missing values" : "")
            + (categories.Length > 0 ? $", and every category of {categories}." : "."));
    }

    /// <summary>A sure identifier needs no decision from the user, unless it predicts the label.</summary>
    private static IEnumerable<string> WarnOfSkipped(IReadOnlyList<InitTable> tables, string[] compared)
    {
        WithheldPredictor[] predictors = [.. tables.SelectMany(table => table.Predictors)];
        string[] settled = [.. tables.SelectMany(table => table.Skipped)
            .Where(column => column.Clearance == Clearance.Declaration)
            .Concat(predictors.Select(predictor => predictor.Column)).Select(column => column.Name)];
        string[] doubtful = [.. ListSkipped(tables, compared).Where(each => !DataRequest.Names(settled, each.Name))
            .Select(each => $"column \"{each.Name}\" is skipped: {each.Reason}.")];
        return WithheldPredictor.Warn(predictors).Select(warning => $"{warning}. With init, pass the setting to --set.")
            .Concat(doubtful is [] ? [] : [string.Join(' ', doubtful)]);
    }

    private static IEnumerable<StudyColumn> ListColumns(InitPlan plan, IReadOnlyList<InitTable> tables)
    {
        if (plan.Run.PrivateStudy() is { } study)
        {
            return study.Columns.Where(column => !plan.HasImages || column.Levels is not null);
        }

        IEnumerable<SiteColumn> columns = plan.Run.Data.Schema is { } schema ? ListDeclared(schema) : [];
        if (plan.HasRun && plan.Run is StudyOptions or { SitesAgreeOnColumns: true })
        {
            columns = columns.Concat(tables.SelectMany(table => table.Disclosed));
        }

        string[] ignored = [.. plan.Run.Data.Request.Ignored, .. plan.Withheld];
        return from column in columns
               where column is { IsText: false, IsEmpty: false } && !DataRequest.Names(ignored, column.Name)
               group column by Wording.Key(column.Name) into same
               let levels = same.SelectMany(column => column.Words ?? []).DistinctBy(CategoryKey.Of).ToArray()
               select new StudyColumn(same.First().Name, levels is [] ? null : levels);
    }

    private static IEnumerable<SiteColumn> ListDeclared(Schema schema) => schema.Columns.Prepend(schema.Label.AsColumn())
        .Select(column => new SiteColumn(column.Name, column.Kind) { Words = column.HasCategories ? column.Categories : null });

    private static string DescribePerson(InitPlan plan, IReadOnlyList<InitTable> tables)
    {
        if (plan.HasImages)
        {
            return "Each image counts as one person.";
        }

        if (plan.NodeOf(plan.Sites[0]).Federation.Data.Csv.Table.Group is { } group)
        {
            return $"A site's rows with the same \"{group}\" count as one person.";
        }

        string advice = tables.SelectMany(table => table.Skipped).Where(column => column.RepeatsPersons)
            .MaxBy(column => column.Clearance) is { } repeated
            ? $"If \"{repeated.Name}\" identifies people, add --set 'data.csv.group={HoconText.Quoted(repeated.Name)}'."
            : "If a person can have several rows, add --set data.csv.group=COLUMN.";
        return $"Each row counts as one person. {advice}";
    }
}
