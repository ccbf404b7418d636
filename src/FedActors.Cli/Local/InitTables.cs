using FedActors.Analyses.StatisticalMethods.KaplanMeier;

namespace FedActors.Cli.Local;

/// <summary>Reads the sites' settings and tables as their nodes would, so that <c>init</c> reports errors early.</summary>
internal static class InitTables
{
    /// <summary>Returns what the run will use of a site's table, or null if the site has no table yet.</summary>
    /// <exception cref="MalformedInputException">The table is damaged, or lacks a column that the run needs.</exception>
    public static InitTable? Check(InitPlan plan, InitSite site)
    {
        if (!plan.UsesSiteData)
        {
            return null;
        }

        NodeOptions node = plan.NodeOf(site);
        try
        {
            return plan.Run is StudyOptions study ? CheckForStudy(plan, study, site, node) : CheckForRounds(plan.Run, site, node);
        }
        catch (DataRequestException error) when (error.Problem == DataProblem.TooManyClasses)
        {
            throw new UsageException($"{error.Message} To set it, add --regression.");
        }
        catch (DataRequestException error) when (error.Answers is not [])
        {
            throw new UsageException($"{error.Message} To set it, add {ForecastCheck.WriteOptions(error.Answers)}.");
        }
    }

    /// <summary>Adds the classes that are too rare for the site to disclose, so that its rows of them are skipped.</summary>
    public static Schema WithRareClasses(InitPlan plan, InitSite site, Schema schema)
    {
        NodeOptions node = plan.NodeOf(site);
        using SiteRows rows = SiteRows.Open(node.Federation.Data, plan.Run.Data.RequestForSites);
        return schema with { Label = SiteTable.LabelOf(schema.Label, rows, node.Rules.CellMin) };
    }

    /// <exception cref="UsageException">The label seems to be a measurement, but the run does not say so.</exception>
    public static void RequireKindOfLabel(DataRequest request, Table table, DataOptions data)
    {
        if (request.Regression is null && table.Options is { IsRegression: false, Label: { } label }
            && DataShowCommand.IsMeasured(table.Profile.Find(label)))
        {
            throw new UsageException($"{data.Csv.File}: the label {label} has many distinct numeric values. Add --regression to "
                + "predict a number, or --set data.regression=false to treat each value as a class.");
        }
    }

    /// <summary>
    /// Rejects a run that every site would decline for lack of a permission. Permissions are never granted automatically; the
    /// user must grant them.
    /// </summary>
    private static void RequirePermissions(InitPlan plan, AnalysisNeeds needs, DataSetRules rules)
    {
        int count = plan.Sites.Count;
        bool isMasked = plan.Run.IsMaskedWith(count);
        SitePermissions required = StudyPolicy.Required(needs, isMasked),
        lacking = required & ~rules.Permissions & ~SitePermissions.Expressions;
        if (PermissionNames.Of(lacking) is [_, ..])
        {
            string names = string.Join(',', PermissionNames.Of(required | rules.Permissions));
            string instead = lacking.HasFlag(SitePermissions.UnmaskedHistograms) && count < SecAggSetting.CohortMin
                ? $", or specify at least {SecAggSetting.CohortMin} sites so that secure aggregation can be used" : "";
            throw new UsageException(
                $"the sites would decline this run without the permission {PermissionNames.Explain(lacking)}. "
                + $"Grant it with --set 'node.policy.permissions=[{names}]'{instead}.");
        }
    }

    /// <summary>Rejects curves whose intervals the site's threshold would withhold.</summary>
    private static void RequireIntervals(StudyPlan plan, StudyTable table, DataSetRules rules)
    {
        bool isPermitted = rules.CellMin == 1 || rules.Permissions.HasFlag(SitePermissions.EventTimes);
        if (isPermitted || !KaplanMeierMethod.ClustersCurves(plan, table.People.Repeat))
        {
            return;
        }

        string names = string.Join(',', PermissionNames.Of(rules.Permissions | SitePermissions.EventTimes));
        throw new UsageException(
            "the curves' intervals and test must allow for people with several rows (data.csv.group). That shows the sites the "
            + "pooled counts of each time interval, which needs the permission event-times. Grant it with "
            + $"--set 'node.policy.permissions=[{names}]'. If each person has at most one event, and their rows do not overlap "
            + "in time, you can set robust = false in the analysis instead.");
    }

    private static InitTable? CheckForRounds(FederationOptions run, InitSite site, NodeOptions node)
    {
        if (site.File is null)
        {
            return null;
        }

        (DataOptions data, DataRequest request) = (node.Federation.Data, run.Data.RequestForSites);
        using SiteRows rows = SiteRows.Open(data, request);
        RequireKindOfLabel(request, rows.Table, data);
        RequireFeature(run, rows.Table);
        SiteTable description = SiteTable.Of(rows, node.Rules.CellMin)
            with { Lacks = UnknownColumns.ListLacking(request, rows.Table.Options) };
        return InitTable.Inspect(rows, rows.Table.Lines.Length, description, node.Rules.CellMin)
            with { Findings = InitFindings.Collect(data, rows), Trends = LabelTrends.Read(rows) };
    }

    private static InitTable? CheckForStudy(InitPlan plan, StudyOptions run, InitSite site, NodeOptions node)
    {
        (DataOptions data, DataSetRules rules) = (node.Federation.Data, node.Rules);
        DataRequest request = run.Data.RequestForSites;
        AnalysisNeeds needs = StudyNeeds.Of(run.Plan, run.Methods);
        RequirePermissions(plan, needs, rules);
        if (site.File is null)
        {
            return null;
        }

        using SiteRows rows =
            SiteRows.OpenForStudy(StudyNeeds.Prepare(data, run.Plan, needs), request, needs.Columns, needs.UsesFeatures);
        RequireKindOfLabel(request, rows.Table, data);
        StudyTable table = StudyTable.Read(rows, run.Plan, needs, permissions: rules.Permissions);
        if (needs.UsesFeatures && table.Columns.Count < 2)
        {
            throw RefuseTable(rows.Table, table.Skipped, needs.PlansFeatures);
        }

        RequireIntervals(run.Plan, table, rules);
        SiteSpacing? spacing = ForecastCheck.Require(run, rows, table);
        string[] texts = [.. table.Skipped.Where(each => each.Reason == PlannedColumns.NoPermission).Select(each => each.Name)];
        SiteTable description = StudyDescription.Of(table, rules.CellMin)
            with { Lacks = UnknownColumns.ListLacking(request, table.Options) };
        return InitTable.Inspect(rows, table.AllRows, description, rules.CellMin) with
        {
            Findings = InitFindings.Collect(data, rows) with { UnreadTexts = texts }, Spacing = spacing,
            Trends = LabelTrends.Read(rows),
        };
    }

    /// <summary>A column that is constant at one site can still differ between sites.</summary>
    private static void RequireFeature(FederationOptions run, Table table)
    {
        string[] others = [.. table.Options.Ignored, .. table.Options.Owners(), table.Options.Label ?? ""];
        ColumnProfile[] columns = [.. table.Profile.Columns.Where(column => !DataRequest.Names(others, column.Name))];
        if (run.Data.Schema is null && Array.TrueForAll(columns, column => column is { PassedOver: not null, IsConstant: false }))
        {
            throw RefuseTable(table, [.. columns.Select(column => (column.Name, column.PassedOver!))], plansFeatures: false);
        }
    }

    private static UsageException RefuseTable(
        Table table, IReadOnlyList<(string Name, string Reason)> skipped, bool plansFeatures)
    {
        bool hasText = FreeText.Read(table, skipped.Select(column => table.Profile.Find(column.Name)!)).Any();
        string reasons = string.Concat(skipped.Select(column => $" Column \"{column.Name}\" is skipped: {column.Reason}."));
        string model = plansFeatures ? "" : " Free text needs --model auto and the permission free-text.";
        return new UsageException($"{table.Profile.Source}: no column can be a feature for \"{table.Options.Label}\".{reasons}"
            + (hasText ? $"{model} {InitFindings.GrantText}" : ""));
    }
}
