using FedActors.Analyses.Privacy;

namespace FedActors.Cli.Local;

/// <summary>What <c>init</c> does for a private run: it sets the sites' budgets, and checks that the run can work.</summary>
internal static class InitPrivacy
{
    private const string SiteColluders = "node.policy.colluders";

    public static Option<bool> Confirm { get; } =
        Options.Flag("--confirm-public", "With --epsilon: confirm that the names of the "
        + "columns, categories and classes in the sites' files may be public. Without it, init lists them and asks.");

    /// <summary>Adds the sites' budgets and, unless the user has declared them, the public names in their data.</summary>
    /// <param name="chosen">The settings that say what the job computes.</param>
    /// <exception cref="UsageException">The user has not confirmed the names.</exception>
    public static (RunJob Job, IReadOnlyList<InitSite> Sites) Prepare(
        RunJob job, IReadOnlyList<string> chosen, IReadOnlyList<InitSite> sites, bool isConfirmed, bool hasDistinctClasses)
    {
        ILookup<bool, string> isOfNode = job.Overrides.Settings.ToLookup(each => InitPlan.IsOfNode(each, sites[0].HasImages));
        ConfigSection run = RemoteRun.Parse([.. chosen, .. job.CollectOverrides().Settings]),
        stated = RemoteRun.Parse(job.Overrides.Settings);
        InitSite[] given = [.. sites.Where(site => site.File is not null)];
        bool isDeclared = job.File is not null || stated.HasValue($"{PrivateJob.Section}.numbers");
        PublicNames found = isDeclared || given is [] || chosen is []
            ? PublicNames.None
            : new NameFinder(given, [.. chosen, .. isOfNode[false]], [.. isOfNode[true]], hasDistinctClasses).Find();
        RequireConsent(found, isConfirmed);

        // The same person decides for the run and for the sites here, so a choice to share the noise applies to both.
        string colluders = (stated.Json(SiteColluders) ?? run.Json(PrivateJob.Colluders) ?? "all").Trim('"');
        string[] defaults =
        [
            .. found.Settings,
            .. stated.HasValue(SiteColluders) ? [$"{PrivateJob.Colluders}={colluders}"] : (string[])[],
            $"{SiteColluders}={colluders}",
            $"node.example-privacy.epsilon-max={job.Epsilon}",
            $"node.example-privacy.delta={run.Json($"{PrivateJob.Section}.delta") ?? $"{PersonPrivacy.DeltaDefault:0e0}"}",
            "node.policy.runs=[\"*\"]",
            "node.policy.analyses=[\"*\"]",
        ];
        return (
            job with { Overrides = job.Overrides with { Settings = [.. defaults, .. job.Overrides.Settings] } },
            [.. sites.Select(site =>
                site with { Settings = [.. found.Formats.GetValueOrDefault(site.Name, []), .. site.Settings] })]);
    }

    /// <summary>Reads the sites' data as their nodes will, and returns the number of rows that each will use.</summary>
    /// <exception cref="UsageException">The run would spend its budget on no rows, or a site cannot pay for it.</exception>
    public static long?[] Check(InitPlan plan, PrivateStudy study)
    {
        (var rows, long people) = (new long?[plan.Sites.Count], 0);
        List<string> doubts = [], doubled = [];
        foreach ((int number, InitSite site) in plan.Sites.Index().Where(each => each.Item.File is not null))
        {
            PrivateTable table = study.ReadSite(plan.NodeOf(site).Federation.Data);
            doubts.AddRange(table.HasDoubts ? [$"{site.File}: {table.Note}."] : []);
            doubled.AddRange(table.HasCopies ? [site.Name] : []);
            (rows[number], people) = (table.People.Sum(person => person.Length), people + table.People.Count);
        }

        InitQuestions.RequireNoneIn(Finding.CopiedRows.Find(doubled));
        ErrorLine.Warn(doubts is [] ? [] : [string.Join(' ', doubts)]);
        if (plan.HasRun && rows.All(count => count is not null) && !study.Plan.CountsPeople)
        {
            RequireBudget(plan, study);
            JudgeSize(plan, study, people);
        }

        return rows;
    }

    public static IEnumerable<string> Describe(InitPlan plan)
    {
        if (plan.Run.PrivateStudy() is not { } study)
        {
            yield break;
        }

        NodeOptions node = plan.NodeOf(plan.Sites[0]);
        if (!node.Rules.AnswersPrivately && !(node.Rules.CountOffer is not null && study.Plan.CountsPeople))
        {
            yield return "The sites will decline this private run until each node.conf sets node.example-privacy.epsilon-max, "
                + "node.policy.runs and node.policy.analyses.";
            yield break;
        }

        yield return "The result will state: "
            + study.StateGuarantee(ListSites(plan), IsMasked(plan), node.Rules, node.Federation.Data);
        if (node.Rules.ExampleBudget?.EpsilonMax <= study.Privacy.Epsilon)
        {
            yield return "The run spends each site's whole budget. For further runs, a site must raise "
                + "node.example-privacy.epsilon-max in its node.conf. A rehearsal costs nothing.";
        }
    }

    private static bool IsMasked(InitPlan plan) => plan.Run.IsMaskedWith(plan.Sites.Count);

    private static void RequireConsent(PublicNames found, bool isConfirmed)
    {
        if (found.Lines is [])
        {
            ErrorLine.Warn(isConfirmed ? [$"{Confirm.Name} has no effect, because init takes no names from the data."] : []);
            return;
        }

        if (isConfirmed)
        {
            return;
        }

        string list = "a private run needs these names to be public, and init has read them from the sites' data:"
            + string.Concat(found.Lines.Select(line => $"\n  {SafeText.Line(line)}"));
        string declare = $"declare your own with --set '{PrivateJob.Section}.numbers=[COLUMN, ...]' and "
            + $"--set '{PrivateJob.Section}.levels.COLUMN=[FIRST, SECOND]'";
        if (Console.IsInputRedirected || Console.IsErrorRedirected)
        {
            throw new UsageException($"{list}\nIf they reveal nobody, add {Confirm.Name}. Otherwise {declare}.");
        }

        Console.Error.Write(Screen.Printable($"fedactors: {list}\nMay they be public? [y/N] "));
        if (!RunControlCommands.IsYes(Console.In.ReadLine()))
        {
            throw new UsageException($"the federation was not created. Leave columns out with data.ignored, or {declare}.");
        }
    }

    private static void RequireBudget(InitPlan plan, PrivateStudy study)
    {
        if (plan.NodeOf(plan.Sites[0]).Rules.ExampleBudget is { } budget
            && StudyNoise.Multiplier(study.Privacy.Epsilon, study.Privacy.Delta) < StudyNoise.Multiplier(
            budget.EpsilonMax, budget.Delta))
        {
            throw new UsageException(
                $"the run's epsilon of {study.Privacy.Epsilon} exceeds the sites' budget of {budget.EpsilonMax}. "
                + "Lower it, or raise node.example-privacy.epsilon-max.");
        }
    }

    private static IReadOnlyList<string> ListSites(InitPlan plan) =>
        plan.Run.Run.Sites is [_, ..] listed ? listed : [.. plan.Sites.Select(site => site.Name)];

    private static void JudgeSize(InitPlan plan, PrivateStudy study, long people)
    {
        if (people == 0 && study.Plan.TrainsModel)
        {
            throw new UsageException("no row has a declared label, so the run would spend its budget on noise. Check "
                + $"{PrivateJob.Section}.levels and data.where.");
        }

        int colluders = plan.NodeOf(plan.Sites[0]).Rules.ChooseColluders(study.Plan);
        Study agreed = study.For(ListSites(plan), IsMasked(plan), colluders);
        if (NoiseOutlook.CountPeopleNeeded(study, agreed) is var needed && people < needed)
        {
            ErrorLine.Warn([$"the noise is likely to drown the signal: the sites have {people:#,0} people, and epsilon "
                + $"{study.Privacy.Epsilon} needs about {needed:#,0}. {NoiseOutlook.Advise(agreed)}"]);
        }

        if (people * study.Privacy.Delta > 1)
        {
            ErrorLine.Warn([$"delta should be below 1 divided by the number of people. Lower {PrivateJob.Section}.delta."]);
        }
    }
}
