namespace FedActors.Cli.Local;

/// <summary>Says what <c>init</c> has created, what becomes public, and what it has consented to.</summary>
internal sealed class InitSummary(LocalFederation federation, InitPlan plan, InitTable[] tables)
{
    /// <inheritdoc cref="Options.Verbose"/>
    public bool IsBrief { get; init; }

    public bool SuggestsAuto { get; init; }

    private bool HasProject => File.Exists(InitProject.FileOf(federation));

    /// <param name="rows">For each site; null if it has no data yet.</param>
    public IEnumerable<string> Describe(long?[] rows, Schema? schema) =>
    [
        .. DescribeSites(rows),
        .. DescribeData(schema),
        .. DescribeRun(),
        .. InitDisclosure.Describe(plan, tables, IsBrief),
        .. InitDisclosure.DescribeLists(plan, tables, federation.Root),
        .. InitPrivacy.Describe(plan),
        .. IsBrief ? SummariseConsent() : DescribeConsent(),
        .. DescribeLimits(),
        "",
        $"Next: {CommandText.Of("up", federation.Root)}",
    ];

    private IEnumerable<string> DescribeSites(long?[] rows)
    {
        string created = $"Created a federation of {Figures.Count(plan.Sites.Count, "site")} in {federation.Root}";
        if (IsBrief && rows.All(count => count is not null))
        {
            return [$"{created}, with {Figures.Count(rows.Sum()!.Value, plan.HasImages ? "image" : "row")}."];
        }

        int width = plan.Sites.Max(site => TextWidth.Measure(site.Name));
        return plan.Sites.Select((site, at) => $"  {TextWidth.AlignLeft(site.Name, width)}  {DescribeSource(at, rows[at])}")
            .Prepend($"{created}.");
    }

    private string DescribeSource(int number, long? rows)
    {
        InitSite site = plan.Sites[number];
        if (rows is { } count)
        {
            return $"{site.File}, {Figures.Count(count, plan.HasImages ? "image" : "row")}";
        }

        if (plan.AwaitsCode)
        {
            return $"no table: a run's code reads what trainer.sandbox.files lists in {federation.NodeFileOf(site.Name)}";
        }

        if (plan.UsesSiteData)
        {
            return $"no table yet: save it as {Path.Combine(federation.KitOf(site.Name), InitPlan.DefaultTable)}";
        }

        string owner = (plan.Run.Data.IsOfFiles, plan.Run.Model.IsOfSiteCode) switch
        {
            (true, _) => "run's",
            (false, true) => "code's",
            _ => "generated",
        };
        return $"part {number + 1} of the {owner} data";
    }

    private IEnumerable<string> DescribeData(Schema? schema)
    {
        if (schema is { Picture: { } shape })
        {
            yield return $"The classes are {ImageFolder.Some(schema.Label.Classes)}.";
            yield return InitImages.Explain(shape);
        }

        if (plan.Columns is { } columns)
        {
            yield return $"Every site reads its file by this table. To correct a kind or a role, edit {federation.ColumnsFile}.";
            foreach (string line in ColumnTableText.FormatLines(columns))
            {
                yield return line;
            }
        }
    }

    private IEnumerable<string> DescribeRun()
    {
        string task = DescribeTask();
        yield return plan.HasRun ? $"The run {plan.Run.Name} {task}. Its settings are in {federation.RunFile}."
            : $"The federation starts without a run. {federation.RunFile} is an example that {task}.";
        if (plan.DraftedTime is { } time)
        {
            yield return $"The rows are a series by \"{time}\", so the latest ones are the test rows. Later runs need "
                + $"{CommandText.FormatSettings([$"data.time-column={HoconText.Quoted(time)}"])} for the same ones.";
        }

        if (SuggestsAuto)
        {
            // A test compares this figure with the record of bench published-aside.
            yield return "--model auto usually predicts better: on 15 tables new to it, the median loss was 5 % lower.";
        }

        string[] notices = [.. plan.Costs, .. RunText.DescribeVisibility(plan.Run), .. RunText.DescribeDepartures(plan.Run)];
        foreach (string line in notices)
        {
            yield return line;
        }

        if (plan.Run is StudyOptions && plan.Sites.Count < SecAggSetting.CohortMin)
        {
            yield return $"Secure aggregation is off because it needs at least {SecAggSetting.CohortMin} sites. The seed node "
                + "will therefore see each site's sums.";
        }

        foreach (string line in QuorumNotice.Describe(plan.Run, plan.Sites.Count, plan.QuorumMin))
        {
            yield return line;
        }
    }

    private string DescribeTask()
    {
        if (plan.Run is StudyOptions { TrainsModel: false } study)
        {
            return $"computes {string.Join(", ", study.Plan.Analyses.Select(analysis => analysis.Kind))}";
        }

        return $"trains a model of kind {SettingType.Kebab(plan.Run.Model.Kind)}"
            + (plan.Run.Data.Request.Label is { } label ? $" that predicts {label}" : "")
            + (plan.Run.Model.Auto.Horizon is { } horizon ? $" {horizon} ahead" : "");
    }

    private IEnumerable<string> DescribeConsent()
    {
        if (HasProject)
        {
            yield return InitProject.Notice(plan.NodeOf(plan.Sites[0]).Rules, InitSandbox.Confines(plan));
        }

        if (plan.Sites.Any(plan.WritesConsent))
        {
            yield return ConsentNotice.OfInit;
        }

        if (plan.Sites.Any(plan.AllowsUnmasked))
        {
            yield return UnmaskedNotice.OfInit;
        }
    }

    private IEnumerable<string> SummariseConsent()
    {
        string[] consents =
        [
            .. HasProject ? [InitProject.Summary] : (string[])[],
            .. plan.Sites.Any(plan.WritesConsent) ? [ConsentNotice.InBrief] : (string[])[],
            .. plan.Sites.Any(plan.AllowsUnmasked) ? [UnmaskedNotice.InBrief] : (string[])[],
        ];
        return consents is [] ? [] :
        [
            "Because you hold these data, init has consented for their sites (to withdraw, see docs/guides/protection.md):",
            .. consents.Select(consent => $"  {consent}"),
        ];
    }

    private IEnumerable<string> DescribeLimits()
    {
        if (InitSandbox.Explain(plan) is { } sandbox)
        {
            yield return sandbox;
        }

        yield return $"{federation.Authority} and {federation.Kits} contain private keys; do not share or commit them.";
        if (!IsBrief)
        {
            yield return LocalFederation.Limits;
        }

        if (!IsBrief && !plan.AwaitsCode)
        {
            yield return $"To rehearse the run, also with outages and slow sites: {CommandText.Of("simulate", federation.Root)}";
        }
    }
}
