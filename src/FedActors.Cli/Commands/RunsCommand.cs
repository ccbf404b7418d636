namespace FedActors.Cli.Commands;

/// <summary><c>fedactors runs</c>: lists a cluster's runs, and deletes their models and results.</summary>
internal static class RunsCommand
{
    private const int ShownDefault = 50, PageMax = 2000;

    public static Command Build()
    {
        Option<string?> state =
            Options.Text("--state", "STATE", $"Only runs in this state: {string.Join(", ", RunFilter.States)}.");
        Option<string?> kind = Options.Text("--kind", "KIND", $"Only runs of this kind: {string.Join(", ", RunFilter.Kinds)}.");
        Option<string?> owner = Options.Text("--owner", "NAME", "Only runs that this operator started.");
        Option<string?> project = Options.Text("--project", "NAME", "Only runs of this project.");
        Option<string?> prefix = Options.Text("--name", "PREFIX", "Only runs whose names begin with this text.");
        Option<string?> before =
            Options.Text("--before", "NAME", "Only runs that were started before this one, which gives the next page.");
        Option<int?> limit =
            Options.Count("--limit", $"Only the newest N runs. Default: {ShownDefault} and all active runs; with --json, all.");
        state.AcceptOnlyFromAmong([.. RunFilter.States]);
        kind.AcceptOnlyFromAmong([.. RunFilter.Kinds]);
        return new DocumentedCommand(
            "runs", "List the runs in the cluster's store, with their outcomes or whom they wait for.",
            "fedactors runs --kit kits/olga",
            "fedactors runs --state waiting --kit kits/olga")
        { state, kind, owner, project, prefix, before, limit, BuildDelete() }
        .Asks((connection, parsed) => List(connection, parsed.WantsJson, new RunFilter
        {
            State = parsed.GetValue(state),
            Kind = parsed.GetValue(kind),
            Owner = parsed.GetValue(owner),
            Project = parsed.GetValue(project),
            Prefix = parsed.GetValue(prefix),
            Before = parsed.GetValue(before),
            Limit = parsed.GetValue(limit),
        }));
    }

    private static void List(ClusterConnection connection, bool wantsJson, RunFilter filter)
    {
        bool isPlain = filter == new RunFilter();
        int wanted = filter.Limit ?? (wantsJson ? int.MaxValue : ShownDefault);
        List<RunRow> runs = Fetch(connection, filter with { HasSubRuns = isPlain && wantsJson }, wanted + 1L);
        bool hasMore = runs.Count > wanted;
        runs = hasMore ? runs[1..] : runs;
        if (wantsJson)
        {
            ClusterTables.Print("runs", runs, AdminJson.Default.IReadOnlyListRunRow);
            return;
        }

        IEnumerable<RunRow> active = hasMore && isPlain
            ? Fetch(connection, new RunFilter { State = "active", Before = runs[0].RunId }, PageMax) : [];
        Print([.. active, .. runs], isPlain ? "there are no runs yet" : "no run matches");
        if (hasMore)
        {
            Console.Out.WriteLine(Screen.Printable($"There are earlier runs; add --before {runs[0].RunId} to list them."));
        }
    }

    private static List<RunRow> Fetch(ClusterConnection connection, RunFilter filter, long wanted) =>
        connection.Ask(async client =>
    {
        List<RunRow> runs = [];
        for (bool hasMore = true; hasMore && runs.Count < wanted; filter = filter with { Before = runs.FirstOrDefault()?.RunId })
        {
            IReadOnlyList<RunRow> page =
                await client.RunsAsync(filter with { Limit = (int)Math.Min(PageMax, wanted - runs.Count) });
            runs.InsertRange(0, page);
            hasMore = page.Count == PageMax;
        }

        return runs;
    });

    private static void Print(RunRow[] runs, string otherwise)
    {
        bool hasProjects = runs.Any(run => run.Project is not null), hasLines = runs.Any(run => run.Predecessor is not null);
        var table = new FittedTable(
        [
            ("run", 0), ("rounds", 0), ("desired", 4), ("state", 0), ("concurrent", 3), ("kind", 1), ("owner", 2), ("began", 2),
            ("configuration", 5), .. hasProjects ? [("project", 1)] : Array.Empty<(string, int)>(),
            .. hasLines ? [("predecessor", 1), ("verdict", 0)] : Array.Empty<(string, int)>(),
        ]);
        foreach (RunRow run in runs)
        {
            table.Add(
            [
                run.RunId, $"{run.Committed}", RunFilter.WordFor(run.Wish),
                (RunFilter.WordFor(run.Lifecycle) ?? RunFilter.WordFor(run.State) ?? "-") + (run.Partial is null ? "" : " (partial)")
                    + (run.IsDeleted ? " (deleted)" : ""),
                run.IsConcurrent ? "yes" : "-", run.Kind ?? "-", run.Owner ?? "-", ClusterTables.Moment(run.CreatedAt),
                run.Configuration[..Math.Min(12, run.Configuration.Length)],
                .. hasProjects ? [run.Project ?? "-"] : Array.Empty<string>(),
                .. hasLines ? [run.Predecessor ?? "-", RunFilter.WordFor(run.Verdict?.Kind) ?? "-"] : Array.Empty<string>(),
            ]);
        }

        table.WriteOr(otherwise);
        foreach (RunRow run in runs.Where(run => run is { Detail: not null, State: not RunPhase.Ended }))
        {
            Console.Out.WriteLine(Screen.Printable($"{run.RunId}: {RunText.Explain(run, run.Detail!, run.Next)}"));
        }
    }

    private static DocumentedCommand BuildDelete()
    {
        var name = new Argument<string>("NAME") { Description = "The name of a run that has ended." };
        Option<bool> yes = Options.Flag("--yes", "Delete without asking for confirmation.");
        return new DocumentedCommand(
            "delete",
            "Delete a run's models and results permanently. Its name, round records, receipts and privacy charges are kept.",
            "fedactors runs delete trial --yes --kit kits/olga")
        { name, yes }.Asks((connection, parsed) =>
        {
            string run = parsed.GetValue(name)!;
            bool asks = !parsed.GetValue(yes) && !Console.IsInputRedirected && !Console.IsErrorRedirected;
            Console.Error.Write(asks ? Screen.Printable($"Delete the models and results of run {run} permanently? [y/N] ") : "");
            if (!(asks ? RunControlCommands.IsYes(Console.In.ReadLine()) : parsed.GetValue(yes)))
            {
                throw new UsageException(
                    $"nothing was deleted. To delete the models and results of run {run} permanently, add --yes.");
            }

            RunRow deleted = connection.Ask(client => client.DeleteAsync(run));
            JsonAnswer.Print(
                parsed, () => JsonSerializer.SerializeToNode(deleted, AdminJson.Default.RunRow)!.AsObject(),
                [Screen.Printable($"the models and results of run {run} are deleted")]);
        });
    }
}
