namespace FedActors.Cli.Local;

/// <summary>Says what the first run of <c>init</c> makes public, and which lists stay at the sites.</summary>
internal static class InitDisclosure
{
    /// <summary>A withheld column needs a decision from the user only if it predicts the label.</summary>
    public static void WarnOfPredictors(InitPlan plan, IReadOnlyList<InitTable> tables)
    {
        if (ChoosesColumns(plan))
        {
            ErrorLine.Warn(WithheldPredictor.Warn(tables.SelectMany(table => table.Predictors))
                .Select(warning => $"{warning}. With init, pass a setting to --set."));
        }
    }

    /// <exception cref="MalformedInputException">The only columns that could be features are withheld lists.</exception>
    public static void RequireFeature(InitPlan plan, IReadOnlyList<InitTable> tables)
    {
        static bool IsUsable(IGrouping<string, SiteColumn> column) =>
            column.All(own => own.PassedOver is null) && !WithheldValues.IsWhollyWithheld(column);
        if (!ChoosesColumns(plan) || plan.Run is not { TrainsModel: true, Model.Auto.Horizon: null }
            || JoinLists(tables) is not [_, ..] lists)
        {
            return;
        }

        IEnumerable<SiteColumn> features = tables.SelectMany(
            table => table.Description.Columns.Where(column => !DataRequest.Names([table.Description.Label], column.Name)));
        if (!features.GroupBy(column => Wording.Key(column.Name)).Any(IsUsable))
        {
            throw new MalformedInputException($"run {plan.Run.Name}", "no column is left as a feature. "
                + string.Join('\n', WithheldListText.Describe(lists, plan.Run.Data.Label, column => [AllowWithInit(column)])));
        }
    }

    /// <summary>Returns each withheld list once, with the commands that allow it.</summary>
    public static IEnumerable<string> DescribeLists(InitPlan plan, IReadOnlyList<InitTable> tables, string folder)
    {
        // The inputs of a user's own network are fixed when the folder is made.
        string[] Allow(string column) => plan.Network is not null ? [AllowWithInit(column)] :
            [$"to allow it: {CommandText.Of("site", "allow", column, "--folder", folder)}", AllowWithInit(column)];
        return ChoosesColumns(plan) ? WithheldListText.Describe(JoinLists(tables), plan.Run.Data.Label, Allow) : [];
    }

    public static WithheldList[] JoinLists(IEnumerable<InitTable> tables) =>
        WithheldList.Join(tables.SelectMany(table => table.Lists));

    public static string AllowWithInit(string column) =>
        $"to allow it in a new init: {CommandText.FormatSettings([WithheldListText.WriteAllowance(column)])}";

    /// <summary>Returns the message of a failed agreement, with the way to answer it.</summary>
    public static string Advise(Exception error, IEnumerable<InitTable> tables)
    {
        if (error is not AgreementException { WithheldColumn: { } column })
        {
            return $"{error.Message} With init, use --set 'SETTING=VALUE'.";
        }

        WithheldList? list = Array.Find(JoinLists(tables), list => DataRequest.Names([column], list.Column));
        string examples = list is null ? "" : $", such as {WithheldListText.ListExamples(list.Withheld)},";
        return $"the run needs the values of \"{column}\". Its values{examples} could identify people, so they stay at their "
            + $"sites. If they identify nobody, add {CommandText.FormatSettings([WithheldListText.WriteAllowance(column)])}";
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
            return [SummariseNames(columns, hasMarkers: markers is not []), .. InitAllowances.DescribeOwnValues(tables), person];
        }

        string[] names = [.. PublicNames.OfColumns(columns).Lines.Select(line => $"  {SafeText.Line(line)}")];
        names = markers is [] ? names : [.. names, $"  markers of missing values: {SafeText.Line(Quote.List(markers))}"];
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

    private static bool ChoosesColumns(InitPlan plan) =>
        plan.HasRun && plan.Run.Data.Schema is not { IsPart: false } && plan.Run.Model.From is null;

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

        // Every site follows the table of columns, also one that would use the column alone.
        IEnumerable<string> unused = (plan.Columns?.Entries ?? []).Where(entry => entry.Objection is not null)
            .Select(entry => entry.Name).Where(name => tables.Any(table => table.Description.Find(name)?.PassedOver is not null));
        string[] ignored = [.. plan.Run.Data.Request.Ignored, .. unused];
        return from column in columns
               where column is { IsText: false, Words: not [] } && !DataRequest.Names(ignored, column.Name)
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

        if (plan.DraftedPerson is { } drafted)
        {
            return SafeText.Line($"{SubjectDraft.Explain(drafted)} If that is wrong, change its role in {KitColumns.FileName}.");
        }

        if (plan.NodeOf(plan.Sites[0]).Federation.Data.Csv.Table.Group is { } group)
        {
            return $"A site's rows with the same \"{group}\" count as one person.";
        }

        string advice = tables.SelectMany(table => table.Skipped).Where(column => column.RepeatsPersons)
            .MinBy(column => column.MayBeCategories) is { } repeated
            ? $"If \"{repeated.Name}\" identifies people, add --set 'data.csv.group={HoconText.Quoted(repeated.Name)}'."
            : "If a person can have several rows, add --set data.csv.group=COLUMN.";
        return $"Each row counts as one person. {advice}";
    }
}
